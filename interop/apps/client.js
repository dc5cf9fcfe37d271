// Clients of KafkaJS, which run the calls on stdin. See remote_test.go.
const { Kafka, PartitionAssigners, logLevel } = require("kafkajs");

/** @typedef {{offset: number, done: (value?: unknown) => void, fail: (error: Error) => void}} Delivery */

/** @param {unknown} options */
const otherAssigner = (options) => {
  const assigner = PartitionAssigners.roundRobin(options);
  return Object.assign(assigner, { name: "other" });
};

class Client {
  /** @type {any} */ client;
  /** @type {any} */ transaction;
  /** @type {any} */ admin;
  /** @type {Delivery[]} */ waiting = [];
  /** @type {Delivery | undefined} */ current;
  /** @type {Error | undefined} */ failure;
  wake = () => {};
  closing = false;

  /** @param {Record<string, any>} s */
  constructor(s) {
    this.s = s;
    this.kafka = new Kafka({
      clientId: s.ID || undefined, brokers: s.Addr.split(","), logLevel: logLevel.NOTHING, ssl: s.TLS, requestTimeout: s.TimeoutMs || undefined,
      sasl: s.Mechanism ? { mechanism: s.Mechanism, username: s.User, password: s.Password } : undefined,
    });
  }

  async open() {
    const s = this.s;
    if (!s.Group) {
      const transactional = { transactionalId: s.Transaction, idempotent: true, maxInFlightRequests: 1, transactionTimeout: s.TransactionMs || undefined };
      this.client = this.kafka.producer(s.Transaction ? transactional : {});
      return this.client.connect();
    }
    this.client = this.kafka.consumer({
      groupId: s.Group, readUncommitted: !s.Committed, sessionTimeout: s.SessionMs || undefined, heartbeatInterval: s.SessionMs / 4 || undefined,
      rebalanceTimeout: s.PollMs || undefined, partitionAssigners: s.OtherAssignor ? [otherAssigner] : undefined,
      retry: { restartOnFailure: async () => !this.closing },
      maxWaitTimeInMs: 500, // it sends heartbeats only between fetches
    });
    await this.client.connect();
    await this.client.subscribe({ topics: [s.Topic], fromBeginning: !s.Latest });
    this.client.run({ eachMessage: this.deliver.bind(this) }).catch(() => {});
  }

  /** @param {{message: {offset: string}}} payload */
  deliver({ message }) {
    return new Promise((done, fail) => {
      if (this.closing) return this.failure ? fail(this.failure) : done(null);
      this.waiting.push({ offset: Number(message.offset), done, fail });
      this.wake();
    });
  }

  /** @param {{Key: string, Value: string}[]} records */
  async send(records) {
    const messages = records.map((r) => ({ key: r.Key || null, value: Buffer.from(r.Value, "base64") }));
    await (this.transaction ?? this.client).send({ topic: this.s.Topic, messages });
  }

  async begin() {
    this.transaction = await this.client.transaction();
  }

  async commit() {
    await this.transaction.commit();
  }

  async next() {
    this.current?.done();
    if (this.waiting.length === 0) {
      await new Promise((done) => setTimeout((this.wake = () => done(null)), 500));
    }
    this.current = this.waiting.shift();
    return this.current?.offset ?? -1;
  }

  async fail() {
    this.failure = new Error("cannot process the record");
    this.current?.fail(this.failure);
  }

  async topics() {
    this.admin ??= this.kafka.admin();
    await this.admin.connect();
    await this.admin.listTopics();
  }

  async close() {
    this.closing = true;
    const closed = this.client.disconnect();
    this.current?.done();
    this.waiting.forEach((d) => (this.failure ? d.fail(this.failure) : d.done()));
    await Promise.all([closed, this.admin?.disconnect()]);
  }
}

/** @type {Map<number, any>} */
const clients = new Map();
process.on("unhandledRejection", () => {}); // one broken client must not end the others
require("readline").createInterface({ input: process.stdin }).on("line", async (line) => {
  const call = JSON.parse(line);
  try {
    if (call.Method === "open") clients.set(call.Client, new Client(call.Settings));
    const result = await clients.get(call.Client)[call.Method](call.Records);
    console.log(JSON.stringify({ Client: call.Client, Result: typeof result === "number" ? result : 0 }));
  } catch (error) {
    console.log(JSON.stringify({ Client: call.Client, Error: String(error) }));
  }
});
