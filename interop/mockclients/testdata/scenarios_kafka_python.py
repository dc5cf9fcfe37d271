"""Plays scenarios with kafka-python: ADDR SCENARIO..."""

import time

from kafka import (
    KafkaAdminClient,
    KafkaConsumer,
    KafkaProducer,
    OffsetAndMetadata,
    TopicPartition,
)
from kafka.admin import NewTopic
from scenarios import ADDRESS, POLL, Scenario, main


def send(topic: str, *values: bytes) -> None:
    producer = KafkaProducer(bootstrap_servers=ADDRESS)
    for value in values:
        producer.send(topic, value, partition=0).get()
    producer.close()


def read(consumer: KafkaConsumer, count: int) -> list[tuple[bytes, int]]:
    records = [next(consumer) for _ in range(count)]
    return [(record.value, record.offset) for record in records]


class KafkaPython(Scenario):
    def create(self) -> None:
        self.admin = KafkaAdminClient(bootstrap_servers=ADDRESS)
        self.admin.create_topics([NewTopic(self.name, 2, 1)])
        while self.name not in self.admin.list_topics():
            time.sleep(POLL)

    def member(self, *topics: str) -> KafkaConsumer:
        return KafkaConsumer(
            *topics,
            bootstrap_servers=ADDRESS,
            group_id=self.name,
            auto_offset_reset="earliest",
            enable_auto_commit=False,
            isolation_level="read_committed",
            metadata_max_age_ms=1000,
        )

    def transactional(self) -> KafkaProducer:
        producer = KafkaProducer(bootstrap_servers=ADDRESS, transactional_id=self.name)
        producer.init_transactions()
        return producer

    def begin(self, producer: KafkaProducer, value: bytes) -> None:
        producer.begin_transaction()
        producer.send(self.name, value, partition=0).get()

    def group(self) -> None:
        send(self.name, b"a", b"b", b"c")
        consumer = self.member(self.name)
        self.report("read", read(consumer, 3))
        first = TopicPartition(self.name, 0)
        consumer.commit({first: OffsetAndMetadata(2, None, -1)})
        consumer.close()
        consumer = self.member(self.name)
        self.report("committed", consumer.committed(first, metadata=True))
        self.report("resumed", read(consumer, 1))

    def pattern(self) -> None:
        send(self.name, b"a")
        consumer = self.member()
        consumer.subscribe(pattern=self.name + ".*")
        self.report("read", read(consumer, 1))

    def transactions(self) -> None:
        producer = self.transactional()
        self.begin(producer, b"aborted")
        producer.abort_transaction()
        self.begin(producer, b"committed")
        producer.commit_transaction()
        self.report("read", read(self.member(self.name), 1))

    def fencing(self) -> None:
        old = self.transactional()
        self.begin(old, b"old")
        self.transactional()
        self.attempt("commit", old.commit_transaction)

    def cluster(self) -> None:
        cluster = self.admin.describe_cluster()
        self.report("nodes", (cluster["controller_id"], len(cluster["brokers"])))
        self.report("operations", sorted(cluster["authorized_operations"]))

    def topics(self) -> None:
        self.attempt("exists", lambda: self.admin.create_topics([NewTopic(self.name, 1, 1)]))
        topic = self.admin.describe_topics([self.name])[0]
        self.report("partitions", sorted(map(str, topic["partitions"])))
        self.admin.delete_topics([self.name])
        self.attempt("delete again", lambda: self.admin.delete_topics([self.name]))


main("python", KafkaPython)
