// Produces up to five records a second until Ctrl-C.
import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { request } from '../ottla.mjs';

const TOPIC = 'parcels';

await request('PUT', `/topics/${TOPIC}`, { body: { partitions_count: 3 } });

let running = true;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (running = false));

while (running) {
  const parcel = { id: randomUUID(), customer: `customer-${randomInt(10)}` };
  await request('POST', `/topics/${TOPIC}/records?timeout=10000`, {
    body: parcel,
    headers: {
      // Records with the same key go to the same partition, and so stay in order.
      'Record-Key': parcel.customer,
      // Every retry has the same idempotency key, so the brokers write the record only once.
      'Idempotency-Key': parcel.id,
    },
  });
  console.log('produced', JSON.stringify(parcel));
  await sleep(200);
}
