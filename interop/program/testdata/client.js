// A producer for the tests: ADDR TOPIC SECURITY COUNT SIZE.
const fs = require("fs");
const { Kafka, logLevel } = require("kafkajs");

const [addr, topic, security, count, size] = process.argv.slice(2);
const own = security === "mutual" ? fs.readFileSync("client.pem") : undefined;
const kafka = new Kafka({
  brokers: [addr],
  logLevel: logLevel.ERROR,
  connectionTimeout: 60000,
  ssl: security !== "plain" && { ca: [fs.readFileSync("ca.pem")], key: own, cert: own },
  sasl: security === "sasl" ? { mechanism: "plain", username: "alice", password: "alice-password" } : undefined,
});

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  const began = Date.now();
  for (let first = 0; first < Number(count); first += 500) {
    const length = Math.min(500, Number(count) - first);
    await producer.send({ topic, messages: Array.from({ length }, (_, i) => ({ value: String(first + i).padEnd(Number(size)) })) });
  }
  await producer.disconnect();
  console.log((Date.now() - began) / 1000);
}

produce();
