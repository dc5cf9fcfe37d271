// Runs kafkajs with the settings in a JSON argument, and with its default logger.
const {Kafka} = require('kafkajs');

/**
 * @param {{addr: string, protocol: string, mechanism: string, user: string, password: string,
 *   topic: string, size: number, group: string, session: number}} job
 */
const run = async job => {
  const sasl = job.mechanism ? {mechanism: job.mechanism.toLowerCase(), username: job.user, password: job.password} : undefined;
  const kafka = new Kafka({brokers: [job.addr], ssl: job.protocol === 'SSL', sasl, connectionTimeout: 60000, authenticationTimeout: 60000});
  if (job.group) {
    const consumer = kafka.consumer({groupId: job.group, sessionTimeout: job.session, heartbeatInterval: 100});
    await consumer.subscribe({topic: job.topic});
    await consumer.run({eachMessage: async () => {}});
    return;
  }
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({topic: job.topic, messages: [{value: 'x'.repeat(job.size)}]});
  await producer.disconnect();
};

run(JSON.parse(process.argv[1]));
