// The test client for kafkajs. README.md describes the commands.
const { once } = require('node:events');
const net = require('node:net');
const readline = require('node:readline');
const { CompressionTypes, ConfigResourceTypes, Kafka, Partitioners, logLevel } = require('kafkajs');

/** @type {Set<net.Socket>} */
const sockets = new Set();
const kafka = new Kafka({
  clientId: 'billing',
  socketFactory({ host, port, onConnect }) {
    const socket = net.connect({ host, port }, onConnect);
    sockets.add(socket);
    return socket.on('close', () => sockets.delete(socket));
  },
  brokers: process.argv[2].split(','),
  connectionTimeout: 30000,
  logLevel: logLevel.WARN,
  logCreator: () => ({ log }) => console.error(JSON.stringify(log)),
});
const admin = kafka.admin();
const resource = (name) => ({ type: ConfigResourceTypes.TOPIC, name });
const message = (n, codec) => ({ key: `key-${n}`, value: `value-${n}.`.repeat(200), headers: { codec } });
let transactional;
let transaction;

const commands = {
  async create(topic, count) {
    const topics = [{ topic, numPartitions: Number(count), replicationFactor: 1 }];
    await admin.createTopics({ topics, waitForLeaders: false, timeout: 30000 });
  },

  async partitions(topic) {
    console.log(String((await admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions.length));
  },

  async alter(topic, name, value) {
    await admin.alterConfigs({ resources: [{ ...resource(topic), configEntries: [{ name, value }] }] });
  },

  async config(topic, name) {
    const { resources } = await admin.describeConfigs({ resources: [{ ...resource(topic), configNames: [name] }] });
    console.log(resources[0].configEntries[0].configValue);
  },

  async produce(topic, codec, first, count) {
    const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
    const messages = Array.from({ length: Number(count) }, (_, i) => message(Number(first) + i, codec));
    await producer.connect();
    await producer.send({ topic, messages, compression: CompressionTypes[codec.toUpperCase()] });
    await producer.disconnect();
  },

  async consume(topic, groupId, count) {
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    let remaining = Number(count);
    await new Promise((resolve, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || reject(payload.error));
      consumer.run({
        autoCommit: false,
        async eachMessage({ partition, message: { offset, key, headers, value } }) {
          console.log(`${partition} ${offset} ${key} codec=${headers.codec} ${value}`);
          await consumer.commitOffsets([{ topic, partition, offset: String(Number(offset) + 1) }]);
          if (--remaining === 0) resolve();
        },
      }).catch(reject);
    });
    await consumer.disconnect();
  },

  async groups() {
    (await admin.listGroups()).groups.forEach((group) => console.log(group.groupId));
  },

  async delete(topic) {
    await admin.deleteTopics({ topics: [topic], timeout: 30000 });
  },

  // kafkajs requests its producer id only when the first transaction starts.
  async init(transactionalId) {
    await transactional?.disconnect();
    transactional = kafka.producer({
      transactionalId,
      idempotent: true,
      maxInFlightRequests: 1,
      createPartitioner: Partitioners.DefaultPartitioner,
    });
    await transactional.connect();
  },

  async begin() {
    transaction = await transactional.transaction();
  },

  async send(topic, partition, n) {
    await transaction.send({ topic, messages: [{ ...message(n, 'none'), partition: Number(partition) }] });
  },

  async offset(topic, consumerGroupId, offset) {
    await transaction.sendOffsets({ consumerGroupId, topics: [{ topic, partitions: [{ partition: 0, offset }] }] });
  },

  async commit() {
    try {
      await transaction.commit();
      console.log('committed');
    } catch (error) {
      if (error.type !== 'INVALID_PRODUCER_EPOCH') throw error;
      console.log('fenced');
    }
  },

  async abort() {
    await transaction.abort();
  },

  async disconnect() {
    await Promise.all([...sockets].map((socket) => once(socket.end(), 'close')));
  },
};

async function main() {
  await admin.connect();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, ...parameters] = line.split(' ');
    await commands[command](...parameters);
    console.log('done');
  }
  await transactional?.disconnect();
  await admin.disconnect();
}

main();
