// Processes the jobs of a queue one at a time until Ctrl-C.
import { request } from '../ottla.mjs';

const TOPIC = 'thumbnails';
const DEAD_LETTERS = 'thumbnails-dead';
const QUEUE = '/queues/resizer';

/** @typedef {{value: any, receipt: string, delivery_count: number}} Job */

/** A failure that a retry cannot fix. */
class InvalidJob extends Error {}

/**
 * Replace this function with your processing. After a failure, it can receive a job again.
 *
 * @param {Job} job
 */
async function handle({ value, delivery_count }) {
  if (typeof value?.image !== 'string') throw new InvalidJob('The job has no image.');
  if (value.flaky && delivery_count === 1) throw new Error('The image store is unavailable.');
  console.log(`resized ${value.image} in delivery ${delivery_count}`);
}

/**
 * @param {Job} job
 * @returns {Promise<{action: 'ack' | 'release' | 'reject', reason?: string}>}
 */
async function run(job) {
  try {
    await handle(job);
    return { action: 'ack' };
  } catch (error) {
    const action = error instanceof InvalidJob ? 'reject' : 'release';
    const reason = error instanceof Error ? error.message : String(error);
    console.warn(`${action}: ${reason}`);
    return { action, reason: reason.slice(0, 1024) };
  }
}

await request('PUT', `/topics/${TOPIC}`);
await request('PUT', `/topics/${DEAD_LETTERS}`);
await request('PUT', QUEUE, {
  body: { topic: TOPIC, dead_letter_topic: DEAD_LETTERS, lease_ms: 30_000, retry_ms: [1000, 10_000, 60_000, 600_000] },
});
console.log('waiting for jobs');

let running = true;
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (running = false));

while (running) {
  // If the response is lost, the queue delivers the job again after its lease.
  const { body: jobs } = await request('POST', `${QUEUE}/receive?timeout=2000`);
  for (const job of jobs) {
    const { action, reason } = await run(job);
    const body = { receipts: [job.receipt], reason };
    const { status } = await request('POST', `${QUEUE}/${action}`, { body, allow: [409] });
    if (status === 409) console.warn('The lease has ended, so another worker may process the job again.');
  }
}
