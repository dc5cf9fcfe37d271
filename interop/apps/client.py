"""Clients of kafka-python or aiokafka, which run the calls on stdin. See remote_test.go."""

import asyncio
import base64
import inspect
import json
import ssl
import sys
import threading
from typing import Any

LIBRARY = sys.argv[1]
IS_ASYNC = LIBRARY == "aiokafka"
# kafka-python joins its group again if that takes longer than one poll.
POLL_MS = 500 if IS_ASYNC else 8000
loop = asyncio.new_event_loop()
output = threading.Lock()


def do(function: Any, *args: Any, **named: Any) -> Any:
    """Call a function of the library, in the event loop if it has one."""

    async def in_loop() -> Any:
        result = function(*args, **named)
        while inspect.isawaitable(result):
            result = await result
        return result

    return asyncio.run_coroutine_threadsafe(in_loop(), loop).result() if IS_ASYNC else function(*args, **named)


def options(s: dict[str, Any], **more: Any) -> dict[str, Any]:
    o = {"bootstrap_servers": s["Addr"].split(","), "client_id": s["ID"], "request_timeout_ms": s["TimeoutMs"], **more}
    if s["Mechanism"]:
        o.update(security_protocol="SASL_PLAINTEXT", sasl_mechanism=s["Mechanism"], sasl_plain_username=s["User"], sasl_plain_password=s["Password"])
    if s["TLS"]:
        o.update(security_protocol="SSL", ssl_context=ssl.create_default_context())
    return {name: value for name, value in o.items() if value or value is False}


def other_assignor() -> Any:
    if IS_ASYNC:
        from aiokafka.coordinator.assignors.sticky.sticky_assignor import (
            StickyPartitionAssignor as Async,
        )

        return Async
    from kafka.coordinator.assignors.sticky.sticky_assignor import (
        StickyPartitionAssignor,
    )

    return StickyPartitionAssignor


class Client:
    def __init__(self, settings: dict[str, Any]) -> None:
        self.s = settings
        self.client: Any = None
        self.last: Any = None  # the place of the last record

    def open(self, _: Any) -> None:
        s = self.s
        if IS_ASYNC:
            from aiokafka import AIOKafkaConsumer as Consumer
            from aiokafka import AIOKafkaProducer as Producer
        else:
            from kafka import KafkaConsumer as Consumer
            from kafka import KafkaProducer as Producer
        if s["Group"]:
            self.client = do(Consumer, s["Topic"], **options(
                s, group_id=s["Group"], group_instance_id=s["Instance"], auto_offset_reset="latest" if s["Latest"] else "earliest",
                isolation_level=s["Committed"] and "read_committed" or None, max_poll_interval_ms=s["PollMs"], session_timeout_ms=s["SessionMs"],
                heartbeat_interval_ms=s["SessionMs"] // 4, partition_assignment_strategy=[other_assignor()] if s["OtherAssignor"] else None))
        else:
            self.client = do(Producer, **options(
                s, transactional_id=s["Transaction"], transaction_timeout_ms=s["TransactionMs"], enable_idempotence=False if s["Plain"] else None))
        if IS_ASYNC:
            do(self.client.start)
        elif s["Transaction"]:
            self.client.init_transactions()

    def send(self, records: list[dict[str, Any]]) -> None:
        def one(r: dict[str, Any]) -> Any:
            return self.client.send(self.s["Topic"], base64.b64decode(r["Value"]), key=r["Key"].encode() or None)

        async def together() -> None:
            await asyncio.gather(*[await one(r) for r in records])

        if IS_ASYNC:
            do(together)
            return
        for sent in [one(r) for r in records]:
            sent.get()

    def begin(self, _: Any) -> None:
        do(self.client.begin_transaction)

    def commit(self, _: Any) -> None:
        do(self.client.commit_transaction)

    def next(self, _: Any) -> int:
        for place, records in do(self.client.getmany if IS_ASYNC else self.client.poll, timeout_ms=POLL_MS, max_records=1).items():
            self.last = (place, records[0].offset)
            return int(records[0].offset)
        return -1

    def fail(self, _: Any) -> None:
        do(self.client.seek, *self.last)

    def topics(self, _: Any) -> None:
        do(self.client.topics)

    def close(self, _: Any) -> None:
        if IS_ASYNC:
            do(self.client.stop)
        else:
            self.client.close()


def serve(client: Client, call: dict[str, Any]) -> None:
    try:
        reply = {"Result": getattr(client, call["Method"])(call["Records"])}
    except Exception as error:  # noqa: BLE001 (the test judges each error)
        reply = {"Error": repr(error)}
    with output:
        print(json.dumps({"Client": call["Client"], **reply}), flush=True)


threading.Thread(target=loop.run_forever, daemon=True).start()
clients: dict[int, Client] = {}
for line in sys.stdin:
    request = json.loads(line)
    if request["Method"] == "open":
        clients[request["Client"]] = Client(request["Settings"])
    threading.Thread(target=serve, args=(clients[request["Client"]], request), daemon=True).start()
