"""Programs that an observer can disturb: CASE PORT. Each sends ApiVersions."""

import ctypes
import os
import shutil
import signal
import sys
from typing import Any

case, port = sys.argv[1], int(sys.argv[2])
if case == "gevent":
    __import__("gevent.monkey").monkey.patch_all()

import socket
import ssl


def ask(connection: Any) -> None:
    with connection:
        connection.sendall(bytes.fromhex("0000000b0012000000000001000178"))
        if not connection.recv(1000):
            sys.exit("no response")


def ask_with_tls(context: ssl.SSLContext) -> None:
    ask(context.wrap_socket(socket.create_connection(("127.0.0.1", port)), server_hostname="localhost"))


def new_context() -> ssl.SSLContext:
    return ssl.create_default_context(cafile="ca.pem")


def signals() -> None:
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.0002, 0.0002)
    for i in range(300):
        connection = socket.socket()
        connection.settimeout(60 if i % 2 else None)
        connection.connect(("127.0.0.1", port))
        connection.getsockname()
        ask(connection)
    signal.setitimer(signal.ITIMER_REAL, 0)


def daemon() -> None:
    context = new_context()
    ask_with_tls(context)
    os.closerange(3, 1024)
    files = [os.memfd_create("data") for _ in range(4)]
    ask_with_tls(context)
    del context
    if any(os.fstat(file).st_size for file in files):
        sys.exit("a file of the program was written to")


def libraries() -> None:
    """Loads more copies of OpenSSL than there are breakpoints."""
    with open("/proc/self/maps") as maps:
        library = next(line.split()[-1] for line in maps if "/libssl" in line)
    for i in range(4):
        ctypes.CDLL(shutil.copy(library, f"./libssl-{i}.so"))
    ask_with_tls(new_context())


{"signals": signals, "daemon": daemon, "libraries": libraries, "gevent": lambda: ask_with_tls(new_context())}[case]()
