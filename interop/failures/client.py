"""Runs one Python client with the settings in a JSON argument, and logs as applications do."""

import asyncio
import json
import logging
import sys
from typing import Any

Job = dict[str, Any]
log = logging.getLogger("app")


def confluent(job: Job) -> None:
    import confluent_kafka

    config = {"bootstrap.servers": job["addr"], "security.protocol": job["protocol"]}
    if job["mechanism"]:
        config |= {"sasl.mechanism": job["mechanism"], "sasl.username": job["user"], "sasl.password": job["password"]}
    if job["group"]:
        consumer = confluent_kafka.Consumer(config | {"group.id": job["group"], "session.timeout.ms": job["session"], "heartbeat.interval.ms": 100})
        consumer.subscribe([job["topic"]])
        while True:
            log.error("consume: %s", consumer.poll().error())
    producer = confluent_kafka.Producer(config | {"topic.metadata.propagation.max.ms": 100})
    producer.produce(job["topic"], b"x" * job["size"], on_delivery=lambda err, _: log.error("produce: %s", err))
    producer.flush()


def options(job: Job) -> Job:
    config = {"bootstrap_servers": job["addr"], "security_protocol": job["protocol"]}
    if job["mechanism"]:
        config |= {"sasl_mechanism": job["mechanism"], "sasl_plain_username": job["user"], "sasl_plain_password": job["password"]}
    if job["group"]:
        config |= {"group_id": job["group"], "session_timeout_ms": job["session"], "heartbeat_interval_ms": 100}
    return config


def kafka_python(job: Job) -> None:
    import kafka

    if job["group"]:
        next(kafka.KafkaConsumer(job["topic"], **options(job)))
    else:
        kafka.KafkaProducer(**options(job)).send(job["topic"], b"x" * job["size"]).get()


async def aio(job: Job) -> None:
    import aiokafka
    import aiokafka.helpers

    config = options(job) | {"ssl_context": aiokafka.helpers.create_ssl_context()}
    if job["group"]:
        async with aiokafka.AIOKafkaConsumer(job["topic"], **config) as consumer:
            await consumer.getone()
    else:
        async with aiokafka.AIOKafkaProducer(**config) as producer:
            await producer.send_and_wait(job["topic"], b"x" * job["size"])


def main(library: str, job: Job) -> None:
    logging.basicConfig(level=logging.WARNING, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    if library == "aiokafka":
        asyncio.run(aio(job))
    elif library == "kafka-python":
        kafka_python(job)
    else:
        confluent(job)


main(sys.argv[1], json.loads(sys.argv[2]))
