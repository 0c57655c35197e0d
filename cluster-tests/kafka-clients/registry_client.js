// The test client for two schema registry libraries, on top of kafkajs. README.md describes the arguments and commands.
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { Kafka, Partitioners, logLevel } = require('kafkajs');

const [servers, url, library] = process.argv.slice(2);
const kafka = new Kafka({
  brokers: servers.split(','),
  connectionTimeout: 30000,
  logLevel: logLevel.WARN,
  logCreator: () => (entry) => console.error(JSON.stringify(entry.log)),
});
const FILES = { AVRO: 'order.avsc', PROTOBUF: 'order.proto', JSON: 'order.json' };

/**
 * @typedef {{ id: number, note: string }} Order
 * @typedef {object} Serde
 * @property {(type: string, topic: string, schema: string, order: Order) => Promise<Buffer>} serialize
 * @property {(type: string, topic: string, value: Buffer) => Promise<Order>} deserialize
 */

/** @returns {Serde} */
function confluent() {
  const serdes = require('@confluentinc/schemaregistry');
  const registry = serdes.SchemaRegistryClient.newClient({ baseURLs: [url] });
  const serializers = { AVRO: serdes.AvroSerializer, JSON: serdes.JsonSerializer };
  const deserializers = {
    AVRO: serdes.AvroDeserializer,
    PROTOBUF: serdes.ProtobufDeserializer,
    JSON: serdes.JsonDeserializer,
  };
  return {
    async serialize(type, topic, schema, order) {
      await registry.register(`${topic}-value`, { schemaType: type, schema });
      const serializer = new serializers[type](registry, serdes.SerdeType.VALUE, { useLatestVersion: true });
      return serializer.serialize(topic, order);
    },
    deserialize(type, topic, value) {
      return new deserializers[type](registry, serdes.SerdeType.VALUE, {}).deserialize(topic, value);
    },
  };
}

/** @returns {Serde} */
function kafkajs() {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
  return {
    async serialize(type, topic, schema, order) {
      const registry = new SchemaRegistry({ host: url });
      const { id } = await registry.register({ type, schema }, { subject: `${topic}-value` });
      return registry.encode(id, order);
    },
    // A new client has no cache, so it must parse the text that the registry returns.
    deserialize: (type, topic, value) => new SchemaRegistry({ host: url }).decode(value),
  };
}

const serde = { confluent, kafkajs }[library]();

const commands = {
  async write(type, topic, id, note) {
    const schema = fs.readFileSync(path.join(__dirname, 'schemas', FILES[type]), 'utf8');
    const value = await serde.serialize(type, topic, schema, { id: Number(id), note });
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic, messages: [{ value }] });
    await producer.disconnect();
  },

  async read(type, topic, count) {
    const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    const values = [];
    await new Promise((resolve, reject) => {
      const eachMessage = async ({ message }) => {
        if (values.push(message.value) === Number(count)) resolve();
      };
      consumer.run({ eachMessage }).catch(reject);
    });
    await consumer.disconnect();
    for (const value of values) {
      const order = await serde.deserialize(type, topic, value);
      console.log(`${order.id} ${order.note}`);
    }
  },
};

async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [command, ...parameters] = line.split(' ');
    await commands[command](...parameters);
    console.log('done');
  }
}

main();
