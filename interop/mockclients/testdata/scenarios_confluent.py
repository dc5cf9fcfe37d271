"""Plays scenarios with confluent-kafka: ADDR SCENARIO..."""

import time
from typing import Any

from confluent_kafka import (
    AcknowledgeType,
    Consumer,
    KafkaException,
    Producer,
    ShareConsumer,
    TopicCollection,
    TopicPartition,
)
from confluent_kafka.admin import (
    AdminClient,
    AlterConfigOpType,
    ConfigEntry,
    ConfigResource,
    NewPartitions,
    NewTopic,
)
from scenarios import ADDRESS, POLL, Scenario, main

BASE = {"bootstrap.servers": ADDRESS, "log_level": 0}
admin = AdminClient(BASE)


def only(futures: dict[Any, Any]) -> Any:
    """Returns the result of an admin call for one resource."""
    return next(iter(futures.values())).result()


def send(topic: str, *values: str) -> None:
    producer = Producer({**BASE, "enable.idempotence": True})
    for value in values:
        producer.produce(topic, value, partition=0)
    producer.flush()


def read(consumer: Consumer, count: int) -> list[tuple[bytes, int]]:
    records: list[tuple[bytes, int]] = []
    while len(records) < count:
        message = consumer.poll(POLL)
        if message is not None and not message.error():
            records.append((message.value(), message.offset()))
    return records


class Confluent(Scenario):
    def create(self) -> None:
        only(admin.create_topics([NewTopic(self.name, 2)]))
        while self.name not in admin.list_topics().topics:
            time.sleep(POLL)

    def error_name(self, error: Exception) -> str:
        return str(error.args[0].name()) if isinstance(error, KafkaException) else repr(error)

    def member(self, subscription: str = "") -> Consumer:
        config = {
            **BASE,
            "group.id": self.name,
            "group.protocol": self.protocol,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "topic.metadata.refresh.interval.ms": 1000,
        }
        consumer = Consumer(config)
        consumer.subscribe([subscription or self.name])
        return consumer

    def transactional(self) -> Producer:
        producer = Producer({**BASE, "transactional.id": self.name})
        producer.init_transactions()
        return producer

    def begin(self, producer: Producer, value: str) -> None:
        producer.begin_transaction()
        producer.produce(self.name, value, partition=0)
        producer.flush()

    def group(self) -> None:
        send(self.name, "a", "b", "c")
        consumer = self.member()
        self.report("read", read(consumer, 2))
        consumer.commit(asynchronous=False)
        committed = consumer.committed([TopicPartition(self.name, index) for index in range(2)])
        self.report("committed", [(p.offset, p.metadata, p.leader_epoch) for p in committed])
        self.report("watermarks", consumer.get_watermark_offsets(TopicPartition(self.name, 0)))
        group = only(admin.describe_consumer_groups([self.name], include_authorized_operations=True))
        self.report("described", (group.type, group.partition_assignor, group.authorized_operations))
        self.report("members", [(m.client_id, m.host, len(m.assignment.topic_partitions)) for m in group.members])
        self.attempt("delete in use", lambda: only(admin.delete_consumer_groups([self.name])))
        consumer.close()
        self.report("resumed", read(self.member(), 1))
        self.attempt("unknown", lambda: only(admin.describe_consumer_groups(["unknown"])).state)

    def rebalance(self) -> None:
        members = [self.member(), self.member()]
        while any(len(member.assignment()) != 1 for member in members):
            for member in members:
                member.poll(POLL)
        self.report("shared", sorted(member.assignment()[0].partition for member in members))
        members[1].close()
        while len(members[0].assignment()) != 2:
            members[0].poll(POLL)

    def pattern(self) -> None:
        send(self.name, "a")
        consumer = self.member(f"^{self.name}.*")
        self.report("read", read(consumer, 1))
        consumer.commit(asynchronous=False)
        send(self.name + "-later", "b")
        self.report("new topic", read(consumer, 1))

    def transactions(self) -> None:
        producer = self.transactional()
        self.begin(producer, "aborted")
        producer.abort_transaction()
        self.begin(producer, "committed")
        producer.commit_transaction()
        consumer = self.member()
        self.report("read", read(consumer, 1))
        for offset, end in (1, producer.commit_transaction), (2, producer.abort_transaction):
            producer.begin_transaction()
            producer.send_offsets_to_transaction([TopicPartition(self.name, 0, offset)], consumer.consumer_group_metadata())
            end()
        self.report("committed", [(p.offset, p.metadata) for p in consumer.committed([TopicPartition(self.name, 0)])])

    def fencing(self) -> None:
        old = self.transactional()
        self.begin(old, "old")
        successor = self.transactional()
        self.attempt("commit", old.commit_transaction)
        self.begin(successor, "new")
        successor.commit_transaction()
        self.report("read", read(self.member(), 1))

    def share(self) -> None:
        start = ConfigEntry("share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
        only(admin.incremental_alter_configs([ConfigResource("group", self.name, incremental_configs=[start])]))
        send(self.name, "ACCEPT", "RELEASE", "REJECT")
        worker = ShareConsumer({**BASE, "group.id": self.name, "share.acknowledgement.mode": "explicit"})
        worker.subscribe([self.name])
        deliveries: list[tuple[bytes, int]] = []
        while len(deliveries) < 7:  # a released record is delivered five times
            for message in worker.poll(POLL):
                deliveries.append((message.value(), message.delivery_count()))
                worker.acknowledge(message, getattr(AcknowledgeType, message.value().decode()))
            worker.commit_sync()
        self.report("deliveries", sorted(deliveries))
        worker.close()

    def cluster(self) -> None:
        cluster = admin.describe_cluster(include_authorized_operations=True).result()
        self.report("nodes", (cluster.controller.id, [node.id for node in cluster.nodes]))
        self.report("operations", cluster.authorized_operations)
        configs = only(admin.describe_configs([ConfigResource("broker", "1")]))
        self.report("configs", (len(configs), configs["num.partitions"].value, configs["num.partitions"].is_default))

    def topics(self) -> None:
        self.attempt("exists", lambda: only(admin.create_topics([NewTopic(self.name, 1)])))
        self.attempt("replicas", lambda: only(admin.create_topics([NewTopic(self.name + "-3", 1, 3)])))
        topic = only(admin.describe_topics(TopicCollection([self.name]), include_authorized_operations=True))
        self.report("described", (len(topic.partitions), topic.is_internal, topic.authorized_operations))
        self.attempt("unknown name", lambda: only(admin.describe_topics(TopicCollection(["unknown"]))))
        self.attempt("more partitions", lambda: only(admin.create_partitions([NewPartitions(self.name, 3)])))
        self.attempt("delete", lambda: only(admin.delete_topics([self.name])))
        self.attempt("delete again", lambda: only(admin.delete_topics([self.name])))


main("confluent", Confluent)
