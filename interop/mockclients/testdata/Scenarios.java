import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.*;

/** Plays scenarios with Java's clients: Scenarios ADDR SCENARIO... See scenarios_test.go. */
public class Scenarios {
    static final Duration POLL = Duration.ofMillis(100);
    static String address;
    static Admin admin;

    final String scenario;
    final String protocol;
    final String name; // of the scenario's topic, group and transactional id
    final TopicPartition first;

    Scenarios(String scenario) {
        this.scenario = scenario;
        protocol = scenario.endsWith(".consumer") ? "consumer" : "classic";
        name = "java-" + scenario;
        first = new TopicPartition(name, 0);
    }

    public static void main(String[] args) throws Exception {
        address = args[0];
        admin = Admin.create(config());
        var threads = Arrays.stream(args).skip(1).map(s -> new Thread(new Scenarios(s)::play)).toList();
        threads.forEach(Thread::start);
        for (var thread : threads) thread.join();
        System.exit(0);
    }

    void play() {
        try {
            create(name, 2, Map.of());
            Scenarios.class.getDeclaredMethod(scenario.split("\\.")[0]).invoke(this);
            report("end", "ok");
        } catch (Exception e) {
            report("end", e.getCause() == null ? e : e.getCause());
        }
    }

    void report(String fact, Object value) {
        System.out.println(scenario + "\t" + fact + "\t" + value);
    }

    /** Reports the result of a call, or the class of its error. */
    void attempt(String fact, Callable<?> call) {
        try {
            Object result = call.call();
            report(fact, result instanceof Future<?> future ? future.get() : result);
        } catch (Throwable e) {
            while (e.getCause() != null) e = e.getCause();
            report(fact, e.getClass().getSimpleName());
        }
    }

    /** Repeats a call until its result is complete, because Kafka applies changes after its response. */
    static <T> T await(Callable<? extends Future<T>> call, Predicate<T> isComplete) throws Exception {
        while (true) {
            try {
                T result = call.call().get();
                if (isComplete.test(result)) return result;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException)) throw e;
            }
            Thread.sleep(POLL.toMillis());
        }
    }

    static <T> List<String> sorted(Collection<T> all, Function<T, ?> part) {
        return all.stream().map(each -> String.valueOf(part.apply(each))).sorted().toList();
    }

    static Map<String, Object> config(String... pairs) {
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", address));
        for (int i = 0; i < pairs.length; i += 2) config.put(pairs[i], pairs[i + 1]);
        return config;
    }

    static void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs))).all().get();
        for (int i = 0; i < partitions; i++) {
            var end = Map.of(new TopicPartition(topic, i), OffsetSpec.latest());
            await(() -> admin.listOffsets(end).all(), offsets -> true);
        }
    }

    static KafkaProducer<String, String> producer(String... pairs) {
        return new KafkaProducer<>(config(pairs), new StringSerializer(), new StringSerializer());
    }

    static void send(String topic, String... values) throws Exception {
        try (var producer = producer()) {
            for (var value : values) producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
        }
    }

    KafkaConsumer<String, String> consumer(String... pairs) {
        var config = config("group.id", name, "group.protocol", protocol, "auto.offset.reset", "earliest",
            "enable.auto.commit", "false", "isolation.level", "read_committed", "metadata.max.age.ms", "1000");
        config.putAll(config(pairs));
        if (config.get("group.protocol").equals("classic")) config.put("heartbeat.interval.ms", "500");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    KafkaConsumer<String, String> member(String... pairs) {
        var consumer = consumer(pairs);
        consumer.subscribe(List.of(name));
        return consumer;
    }

    static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        var all = new ArrayList<String>();
        while (all.size() < count) consumer.poll(POLL).forEach(r -> all.add(r.value() + "@" + r.offset()));
        return all;
    }

    static int awaitAssignment(KafkaConsumer<String, String> consumer) {
        while (consumer.assignment().isEmpty()) consumer.poll(POLL);
        return consumer.assignment().size();
    }

    static KafkaFuture<Config> describe(ConfigResource resource) {
        return admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true)).values().get(resource);
    }

    static KafkaFuture<Void> alter(ConfigResource resource, String key, String value) {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all();
    }

    static Config set(ConfigResource resource, String key, String value) throws Exception {
        alter(resource, key, value).get();
        return await(() -> describe(resource), config -> config.get(key) != null && value.equals(config.get(key).value()));
    }

    void records() throws Exception {
        long time = 4_000_000_000_000L; // in the future, so that Kafka's retention keeps the records
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        try (var producer = producer("max.request.size", "3000000")) {
            attempt("future", () -> producer.send(new ProducerRecord<>(name, 1, time, "key", "value")));
            attempt("too large", () -> producer.send(new ProducerRecord<>(name, 1, "key", "x".repeat(1_100_000))));
        }
        set(topic, "message.timestamp.after.max.ms", String.valueOf(Long.MAX_VALUE));
        var codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        for (var codec : codecs) {
            try (var producer = producer("compression.type", codec)) {
                var record = new ProducerRecord<>(name, 0, time + 10 * codecs.indexOf(codec), "key", codec);
                report(codec, producer.send(record).get());
            }
        }
        for (var spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.maxTimestamp(), OffsetSpec.earliestLocal(),
            OffsetSpec.latestTiered(), OffsetSpec.earliestPendingUpload(), OffsetSpec.forTimestamp(time + 15))) {
            attempt(spec.getClass().getSimpleName(), () -> admin.listOffsets(Map.of(first, spec)).all());
        }
        try (var consumer = consumer("auto.offset.reset", "none")) {
            consumer.assign(List.of(first));
            attempt("no offset", () -> read(consumer, 1));
            consumer.seek(first, 0);
            report("read", read(consumer, 5));
            report("after the last time", consumer.offsetsForTimes(Map.of(first, time + 100)));
            admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(2))).all().get();
            report("start", consumer.beginningOffsets(List.of(first)));
            consumer.seek(first, 0);
            attempt("deleted offset", () -> read(consumer, 1));
        }
    }

    void reportGroup(String fact, GroupState state) throws Exception {
        var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
        var group = await(() -> admin.describeConsumerGroups(List.of(name), options).describedGroups().get(name), g -> g.groupState() == state);
        var members = sorted(group.members(), m -> List.of(m.clientId(), m.host(), m.groupInstanceId(), m.rackId(), m.assignment().topicPartitions().size()));
        report(fact, List.of(group.type(), group.partitionAssignor(), group.isSimpleConsumerGroup(), members));
        attempt(fact + " operations", () -> new TreeSet<>(group.authorizedOperations()));
        report(fact + " listed", admin.listGroups().all().get().stream().filter(g -> g.groupId().equals(name)).toList());
    }

    void group() throws Exception {
        send(name, "a", "b", "c");
        try (var consumer = member("client.id", name, "client.rack", "east")) {
            report("read", read(consumer, 3));
            consumer.commitSync(Map.of(first, new OffsetAndMetadata(2, "note")));
            reportGroup("stable", GroupState.STABLE);
            attempt("delete in use", () -> admin.deleteConsumerGroups(List.of(name)).all());
            attempt("delete offsets in use", () -> admin.deleteConsumerGroupOffsets(name, Set.of(first)).all());
            attempt("reset in use", () -> admin.alterConsumerGroupOffsets(name, Map.of(first, new OffsetAndMetadata(0))).all());
        }
        reportGroup("empty", GroupState.EMPTY);
        attempt("committed", () -> admin.listConsumerGroupOffsets(name).all());
        try (var consumer = member()) {
            report("resumed", read(consumer, 1));
        }
        attempt("reset", () -> admin.alterConsumerGroupOffsets(name, Map.of(first, new OffsetAndMetadata(0))).all());
        attempt("delete", () -> admin.deleteConsumerGroups(List.of(name)).all());
        attempt("describe deleted", () -> admin.describeConsumerGroups(List.of(name)).all());
        attempt("offsets of deleted", () -> admin.listConsumerGroupOffsets(name).all());
    }

    /** Polls until the members have all partitions, and each has at least a number of them. */
    static void balance(List<KafkaConsumer<String, String>> members, int partitions, int least) {
        while (true) {
            members.forEach(member -> member.poll(POLL));
            var sizes = members.stream().mapToInt(member -> member.assignment().size()).summaryStatistics();
            if (sizes.getSum() == partitions && sizes.getMin() >= least) return;
        }
    }

    void rebalance() throws Exception {
        admin.createPartitions(Map.of(name, NewPartitions.increaseTo(6))).all().get();
        String[] sticky = {};
        if (protocol.equals("classic")) sticky = new String[] {"partition.assignment.strategy", CooperativeStickyAssignor.class.getName()};
        try (var one = member(sticky); var two = member(sticky)) {
            balance(List.of(one, two), 6, 3);
            var ofOne = Set.copyOf(one.assignment());
            var ofTwo = Set.copyOf(two.assignment());
            try (var three = member(sticky)) {
                balance(List.of(one, two, three), 6, 2);
                report("sticky", ofOne.containsAll(one.assignment()) && ofTwo.containsAll(two.assignment()));
            }
            balance(List.of(one, two), 6, 3);
        }
    }

    void assignors() throws Exception {
        var topics = List.of(name + "-left", name + "-right");
        for (var topic : topics) create(topic, 3, Map.of());
        try (var one = consumer("group.remote.assignor", "range"); var two = consumer("group.remote.assignor", "range")) {
            one.subscribe(topics);
            two.subscribe(topics);
            balance(List.of(one, two), 6, 2);
            report("ranges", sorted(List.of(one, two), member -> sorted(member.assignment(), TopicPartition::partition)));
            report("name", admin.describeConsumerGroups(List.of(name)).all().get().get(name).partitionAssignor());
        }
        var unknown = member("group.remote.assignor", "unknown");
        attempt("unknown", () -> awaitAssignment(unknown));
    }

    void instances() throws Exception {
        try (var consumer = member("group.instance.id", "pod-0")) {
            report("first", awaitAssignment(consumer));
        }
        try (var consumer = member("group.instance.id", "pod-0", "client.id", name)) {
            report("restarted", awaitAssignment(consumer));
            reportGroup("stable", GroupState.STABLE);
        }
        attempt("remove", () -> admin.removeMembersFromConsumerGroup(name, new RemoveMembersFromConsumerGroupOptions()).all());
        reportGroup("removed", GroupState.EMPTY);
        try (var consumer = member("group.instance.id", "pod-0")) {
            awaitAssignment(consumer);
            attempt("twin", () -> awaitAssignment(member("group.instance.id", "pod-0")));
        }
    }

    void pattern() throws Exception {
        send(name, "a");
        try (var consumer = consumer("allow.auto.create.topics", "false")) { // or it could create the deleted topic again
            if (protocol.equals("consumer")) consumer.subscribe(new SubscriptionPattern(name + ".*"));
            else consumer.subscribe(Pattern.compile(name + ".*"));
            report("read", read(consumer, 1));
            consumer.commitSync();
            send(name + "-later", "b");
            report("new topic", read(consumer, 1));
            // The new consumer asks for Metadata by id, and its NetworkClient throws at the null name of a deleted topic. That drops
            // the other responses of the same poll. If a heartbeat is among them, the consumer waits forever. Kafka
            // returns the same null, so only the other libraries test the deletion in this protocol.
            if (protocol.equals("consumer")) return;
            admin.deleteTopics(List.of(name + "-later")).all().get();
            while (consumer.assignment().size() != 2) consumer.poll(POLL);
            report("deleted topic", sorted(consumer.assignment(), p -> p));
        }
    }

    KafkaProducer<String, String> transactional() {
        var producer = producer("transactional.id", name);
        producer.initTransactions();
        return producer;
    }

    void begin(KafkaProducer<String, String> producer, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, 0, null, value)).get();
    }

    void reportTransaction(TransactionState state) throws Exception {
        var described = await(() -> admin.describeTransactions(List.of(name)).description(name), t -> t.state() == state);
        report(state.toString(), List.of(described.producerEpoch(), described.topicPartitions(), described.transactionTimeoutMs()));
        var producers = admin.describeProducers(List.of(first)).partitionResult(first).get().activeProducers();
        report(state + " producers", sorted(producers, p -> List.of(p.producerEpoch(), p.lastSequence(), p.currentTransactionStartOffset())));
    }

    void transactions() throws Exception {
        try (var producer = transactional(); var consumer = member()) {
            begin(producer, "aborted");
            reportTransaction(TransactionState.ONGOING);
            report("stable offset", consumer.endOffsets(List.of(first)));
            producer.abortTransaction();
            reportTransaction(TransactionState.COMPLETE_ABORT);
            producer.beginTransaction();
            producer.commitTransaction();
            begin(producer, "committed");
            producer.commitTransaction();
            reportTransaction(TransactionState.COMPLETE_COMMIT);
            report("read", read(consumer, 1));
            for (long offset : List.of(1, 2)) {
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(Map.of(first, new OffsetAndMetadata(offset)), consumer.groupMetadata());
                if (offset == 1) producer.commitTransaction();
                else producer.abortTransaction();
            }
            report("committed", consumer.committed(Set.of(first)));
        }
    }

    void fencing() throws Exception {
        var old = transactional();
        begin(old, "old");
        var successor = transactional();
        attempt("commit", Executors.callable((Runnable) old::commitTransaction));
        begin(successor, "new");
        successor.commitTransaction();
        try (var consumer = member()) {
            report("read", read(consumer, 1));
        }
        admin.fenceProducers(List.of(name)).all().get();
        successor.beginTransaction();
        attempt("send", () -> successor.send(new ProducerRecord<>(name, 0, null, "fenced")));
    }

    void expiry() throws Exception {
        var producer = producer("transactional.id", name, "transaction.timeout.ms", "5000");
        producer.initTransactions();
        begin(producer, "late");
        reportTransaction(TransactionState.COMPLETE_ABORT);
        attempt("commit", Executors.callable((Runnable) producer::commitTransaction));
        var patient = producer("transactional.id", name, "transaction.timeout.ms", "3600000");
        attempt("long timeout", Executors.callable(() -> patient.initTransactions()));
    }

    KafkaShareConsumer<String, String> worker(String acknowledgement) {
        var config = config("group.id", name, "client.id", name, "share.acknowledgement.mode", acknowledgement);
        var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        worker.subscribe(List.of(name));
        return worker;
    }

    void share() throws Exception {
        set(new ConfigResource(ConfigResource.Type.GROUP, name), "share.auto.offset.reset", "earliest");
        send(name, "ACCEPT", "RELEASE", "REJECT");
        try (var worker = worker("explicit")) {
            var deliveries = new ArrayList<String>();
            while (deliveries.size() < 7) { // a released record is delivered five times
                for (var record : worker.poll(POLL)) {
                    deliveries.add(record.value() + record.deliveryCount().get());
                    worker.acknowledge(record, AcknowledgeType.valueOf(record.value()));
                }
                worker.commitSync().values().forEach(error -> error.ifPresent(e -> report("acknowledge", e)));
            }
            report("deliveries", sorted(deliveries, d -> d));
            report("lock", worker.acquisitionLockTimeoutMs());
            var group = admin.describeShareGroups(List.of(name)).all().get().get(name);
            report("members", sorted(group.members(), m -> List.of(m.clientId(), m.host(), m.assignment().topicPartitions().size())));
            attempt("delete in use", () -> admin.deleteShareGroups(List.of(name)).all());
            attempt("as consumer group", () -> admin.describeConsumerGroups(List.of(name)).all());
        }
        var offsets = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec())).all().get();
        report("lag", offsets.get(name).get(first).lag());
        attempt("commit", () -> admin.alterConsumerGroupOffsets(name, Map.of(first, new OffsetAndMetadata(0))).all());
        attempt("reset", () -> admin.alterShareGroupOffsets(name, Map.of(first, 2L)).all());
        attempt("delete", () -> admin.deleteShareGroups(List.of(name)).all());
    }

    void isolation() throws Exception {
        var group = new ConfigResource(ConfigResource.Type.GROUP, name);
        attempt("invalid start", () -> alter(group, "share.auto.offset.reset", "beginning"));
        set(group, "share.auto.offset.reset", "by_duration:PT1H");
        set(group, "share.isolation.level", "read_committed");
        try (var producer = transactional(); var worker = worker("implicit")) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(name, 0, System.currentTimeMillis() - 7_200_000, null, "old"));
            producer.commitTransaction();
            begin(producer, "aborted");
            producer.abortTransaction();
            begin(producer, "committed");
            producer.commitTransaction();
            begin(producer, "open");
            var values = new ArrayList<String>();
            while (!values.contains("committed")) worker.poll(POLL).forEach(record -> values.add(record.value()));
            report("read", values);
        }
    }

    void cluster() throws Exception {
        var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
        report("nodes", cluster.nodes().get().equals(List.of(cluster.controller().get())) + " " + sorted(cluster.nodes().get(), Node::id));
        attempt("operations", () -> new TreeSet<>(cluster.authorizedOperations().get()));
        var features = admin.describeFeatures().featureMetadata().get();
        features.supportedFeatures().forEach((feature, range) -> report(feature, range + " " + features.finalizedFeatures().get(feature)));
        attempt("quorum", () -> admin.describeMetadataQuorum().quorumInfo()
            .thenApply(q -> List.of(q.leaderId(), sorted(q.voters(), v -> v.replicaId()), q.observers(), q.nodes().keySet())));
        attempt("reassignments", () -> admin.listPartitionReassignments().reassignments());
        attempt("election", () -> sorted(admin.electLeaders(ElectionType.PREFERRED, Set.of(first)).partitions().get().values(), e -> e.map(Object::getClass)));
        attempt("log dirs", () -> sorted(admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).values(), dir -> dir.replicaInfos().get(first)));
        attempt("describe tokens", () -> admin.describeDelegationToken().delegationTokens());
        attempt("create token", () -> admin.createDelegationToken().delegationToken());
        attempt("users", () -> admin.describeUserScramCredentials().all());
        attempt("acls", () -> admin.describeAcls(AclBindingFilter.ANY).values());
    }

    void topics() throws Exception {
        attempt("exists", () -> admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all());
        attempt("invalid name", () -> admin.createTopics(List.of(new NewTopic("a b", 1, (short) 1))).all());
        attempt("replicas", () -> admin.createTopics(List.of(new NewTopic(name + "-3", 1, (short) 3))).all());
        var created = admin.createTopics(List.of(new NewTopic(name + ".a", Optional.empty(), Optional.empty())));
        report("defaults", List.of(created.numPartitions(name + ".a").get(), created.replicationFactor(name + ".a").get()));
        report("configs", sorted(created.config(name + ".a").get().entries(), ConfigEntry::name));
        attempt("collision", () -> admin.createTopics(List.of(new NewTopic(name + "_a", 1, (short) 1))).all());
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var topic = admin.describeTopics(List.of(name), options).allTopicNames().get().get(name);
        report("partitions", sorted(topic.partitions(), p -> List.of(p.partition(), p.leader().id(), p.isr().size(), p.elr())));
        attempt("operations", () -> new TreeSet<>(topic.authorizedOperations()));
        var byID = TopicCollection.ofTopicIds(List.of(topic.topicId()));
        attempt("by id", () -> sorted(admin.describeTopics(byID, options).allTopicIds().get().values(), t -> t.name() + new TreeSet<>(t.authorizedOperations())));
        attempt("unknown id", () -> admin.describeTopics(TopicCollection.ofTopicIds(List.of(Uuid.randomUuid()))).allTopicIds());
        attempt("unknown name", () -> admin.describeTopics(List.of("unknown")).allTopicNames());
        attempt("fewer partitions", () -> admin.createPartitions(Map.of(name, NewPartitions.increaseTo(1))).all());
        attempt("delete", () -> admin.deleteTopics(byID).all());
        attempt("delete again", () -> admin.deleteTopics(List.of(name)).all());
    }

    void reportConfig(String kind, ConfigEntry e) {
        report(kind + " " + e.name(), Arrays.asList(e.value(), e.source(), e.synonyms()));
        report(kind + " " + e.name() + " type", List.of(e.type(), e.isReadOnly(), e.isSensitive()));
    }

    void configs() throws Exception {
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, name);
        var group = new ConfigResource(ConfigResource.Type.GROUP, name);
        set(brokers, "log.segment.delete.delay.ms", "20000").entries().forEach(entry -> reportConfig("brokers", entry));
        set(broker, "max.connections", "5000").entries().forEach(entry -> reportConfig("broker", entry));
        set(topic, "retention.ms", "60000").entries().forEach(entry -> reportConfig("topic", entry));
        set(group, "consumer.session.timeout.ms", "50000").entries().forEach(entry -> reportConfig("group", entry));
        attempt("read-only", () -> alter(broker, "auto.create.topics.enable", "false"));
        attempt("invalid for broker", () -> alter(broker, "max.connections", "many"));
        attempt("invalid", () -> alter(topic, "retention.ms", "long"));
        attempt("unknown", () -> alter(topic, "retention", "1"));
        attempt("removed", () -> alter(topic, "message.format.version", "3.0"));
        attempt("unknown topic", () -> describe(new ConfigResource(ConfigResource.Type.TOPIC, "unknown")));
        var resources = admin.listConfigResources().all().get();
        report("resources", List.of(resources.contains(broker), resources.contains(topic), resources.contains(group)));
    }

    void migration() throws Exception {
        try (var classic = member()) {
            awaitAssignment(classic);
            var modern = member("group.protocol", "consumer");
            attempt("both protocols", Executors.callable(() -> balance(List.of(classic, modern), 2, 1)));
        }
    }
}
