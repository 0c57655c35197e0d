// A member of a consumer group that processes every record at least once. It runs until Ctrl-C.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { request } from '../ottla.mjs';

const TOPIC = 'parcels';
const GROUP = '/consumers/parcel-tracking';
const NAME = randomUUID();
const CONSUMER = `${GROUP}/instances/${NAME}`;

/** @typedef {{topic: string, partition: number, offset: number, value: unknown}} ConsumerRecord */

/**
 * Replace this function with your processing. After a failure, it can receive a record again.
 *
 * @param {ConsumerRecord} record
 */
async function handle(record) {
  console.log('consumed', JSON.stringify(record.value));
}

async function join() {
  const body = { name: NAME, format: 'auto', 'auto.offset.reset': 'earliest', 'auto.commit.enable': false };
  // The name is unique, so it conflicts only with an earlier attempt whose response was lost.
  await request('POST', GROUP, { body, allow: [409] });
  await request('POST', `${CONSUMER}/subscription`, { body: { topics: [TOPIC] } });
}

/** Returns after a signal, or if the cluster has deleted the consumer, for example after a long outage. */
async function consume() {
  let lastPollId = '0';
  while (running) {
    // If the response to a poll is lost, last_poll_id makes the broker deliver its records again.
    const path = `${CONSUMER}/records?timeout=2000&max_records=100&last_poll_id=${lastPollId}`;
    const poll = await request('GET', path, { allow: [404, 409] });
    if (poll.status === 404) return;
    if (poll.status === 409) {
      // An abandoned poll is still in progress at another broker.
      console.warn(poll.body.message);
      await sleep(500);
      continue;
    }
    lastPollId = poll.headers.get('Poll-Id') ?? lastPollId;
    if (poll.headers.has('Offset-Reset')) console.warn('offsets were reset:', poll.headers.get('Offset-Reset'));
    for (const record of poll.body) await handle(record);
    await commit(poll.body);
  }
}

/** @param {ConsumerRecord[]} records */
async function commit(records) {
  if (records.length === 0) return;
  const lastOffsets = new Map(records.map((record) => [record.partition, record.offset]));
  const offsets = [...lastOffsets].map(([partition, offset]) => ({ topic: TOPIC, partition, next_offset: offset + 1 }));
  // If the consumer has lost its partitions, the commit fails and the group receives these records again.
  await request('POST', `${CONSUMER}/offsets`, { body: { offsets }, allow: [404, 409] });
}

let running = true;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (running = false));

try {
  while (running) {
    await join();
    await consume();
  }
} finally {
  // Without this request, the other members would get the partitions only after the session timeout.
  await request('DELETE', CONSUMER, { allow: [404] });
}
