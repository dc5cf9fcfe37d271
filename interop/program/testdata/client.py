"""A producer for the tests: LIBRARY ADDR TOPIC SECURITY COUNT SIZE."""

import asyncio
import ssl
import sys
import time

library, addr, topic, security, count, size = sys.argv[1:]
values = (str(i).ljust(int(size)).encode() for i in range(int(count)))
protocol = {"plain": "PLAINTEXT", "sasl": "SASL_SSL"}.get(security, "SSL")


def settings():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations("ca.pem")
    if security == "mutual":
        context.load_cert_chain("client.pem")
    return {
        "bootstrap_servers": addr,
        "security_protocol": protocol,
        "ssl_context": context,
        "sasl_mechanism": "PLAIN",
        "sasl_plain_username": "alice",
        "sasl_plain_password": "alice-password",
    }


def kafka_python():
    from kafka import KafkaProducer

    producer = KafkaProducer(**settings())
    began = time.monotonic()
    for value in values:
        last = producer.send(topic, value)
    last.get(90)
    producer.close()
    return began


async def aiokafka():
    from aiokafka import AIOKafkaProducer

    async with AIOKafkaProducer(**settings()) as producer:
        began = time.monotonic()
        for value in values:
            last = await producer.send(topic, value)
        await last
    return began


def confluent_kafka():
    from confluent_kafka import Producer

    config = {"bootstrap.servers": addr, "security.protocol": protocol, "ssl.ca.location": "ca.pem", "log_level": 3}
    if security == "mutual":
        config |= {"ssl.certificate.location": "client.pem", "ssl.key.location": "client.pem"}
    if security == "sasl":
        config |= {"sasl.mechanism": "PLAIN", "sasl.username": "alice", "sasl.password": "alice-password"}
    producer = Producer(config)
    producer.list_topics(topic, 90)
    began = time.monotonic()
    for i, value in enumerate(values):
        producer.produce(topic, value)
        while i % 1000 == 0 and len(producer) > 50000:
            producer.poll(0.001)
    if producer.flush(90):
        sys.exit("not delivered")
    return began


start = {"kafka-python": kafka_python, "aiokafka": lambda: asyncio.run(aiokafka()), "confluent-kafka": confluent_kafka}[library]()
print(time.monotonic() - start)
