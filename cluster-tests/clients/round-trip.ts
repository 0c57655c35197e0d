/** Creates a topic, then produces and consumes a record with the generated client. The argument is a broker URL. */
import { Configuration, ConsumersApi, MetadataApi, RecordsApi } from './client';

async function main(): Promise<void> {
  const configuration = new Configuration({ basePath: process.argv[2] });
  const consumers = new ConsumersApi(configuration);
  const reader = { group: 'typescript', instance: 'reader' };
  await new MetadataApi(configuration).createTopicShort({ createTopicRequest: { topicName: 'typescript' } });
  const sent = { key: 'user-7', value: { amount: 12 } };
  await new RecordsApi(configuration).produce({ topic: 'typescript', produceRequest: { records: [sent] } });
  await consumers.createConsumer({
    group: reader.group,
    createConsumerRequest: { name: reader.instance, format: 'json', autoOffsetReset: 'earliest' },
  });
  await consumers.subscribe({ ...reader, subscriptionRequest: { topics: ['typescript'] } });
  const records = await consumers.poll({ ...reader, timeout: 10_000 });
  await consumers.deleteConsumer(reader);
  if (records.length !== 1 || records[0].value.amount !== 12) {
    throw new Error(`read ${JSON.stringify(records)}`);
  }
}

main().catch((error) => {
  console.error(error);
  process.exit(1);
});
