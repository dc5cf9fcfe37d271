"""Makes the module ssl log the secrets of clients, and then runs the sitecustomize that this one hides."""

import os
import sys

_KEYLOG = os.environ.get("KSCOPE_KEYLOG")


def _patch(context: type, name: str) -> None:
    original = getattr(context, name)

    def logging(self: object, *args: object, **kwargs: object) -> object:
        try:
            if getattr(self, "keylog_filename", "") is None:
                setattr(self, "keylog_filename", _KEYLOG)  # noqa: B010
        except (OSError, NotImplementedError):
            pass  # kscope has ended
        return original(self, *args, **kwargs)

    logging.__dict__["__wrapped__"] = original
    setattr(context, name, logging)


def _patch_ssl() -> None:
    for name in ("wrap_socket", "wrap_bio"):
        _patch(sys.modules["ssl"].SSLContext, name)


class _Finder:
    """Patches ssl when the program imports it. An earlier import would cost time, and disturb gevent."""

    active = True

    def find_spec(self, name: str, path: object = None, target: object = None) -> object:
        if name != "ssl" or not self.active:
            return None
        from importlib.util import find_spec

        self.active = False
        spec = find_spec(name)
        loader = getattr(spec, "loader", None)
        execute = getattr(loader, "exec_module", None)
        if execute and not isinstance(loader, type):

            def exec_module(module: object) -> None:
                execute(module)
                if getattr(module, "__name__", "") == "ssl" and hasattr(module, "SSLContext"):
                    _patch_ssl()

            setattr(loader, "exec_module", exec_module)  # noqa: B010
        return spec


def _run_hidden() -> None:
    here = os.path.dirname(os.path.abspath(__file__))
    sys.path[:] = [entry for entry in sys.path if os.path.abspath(entry) != here]
    this = sys.modules.pop("sitecustomize")
    try:
        __import__("sitecustomize")
    except ImportError as error:
        if error.name != "sitecustomize":
            raise
    finally:
        sys.modules.setdefault("sitecustomize", this)


if "ssl" in sys.modules:
    _patch_ssl()
else:
    sys.meta_path.insert(0, _Finder())  # type: ignore[arg-type]
_run_hidden()
