import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConsole } from '../../kit/browser.js';
import { brokerUrl, createTopic, eventually, kill, nodes } from '../../kit/cluster.js';
import { column, produce, range } from '../../kit/messages.js';
import { startProxy } from '../../kit/proxy.js';

const PARTITIONS = 3;
const BATCH = 6;
const MAX_BATCHES_BEFORE_KILL = 60;

test('a tail behind a proxy survives the loss of its broker, and shows each record once and in order', async (t) => {
  const topic = await createTopic(t, 'survivor', PARTITIONS);
  const serving = nodes().findLast((node) => node.clientUrl);
  const server = await startProxy(t, '/x/y', [serving.clientUrl, brokerUrl()]);
  const page = await openConsole(t, `topics/${topic}/messages?follow=1&limit=500`, { server });
  const status = page.locator('#tail-status');
  await status.getByText('Tailing').waitFor();

  let produced = 0;
  const produceBatch = () =>
    produce(
      topic,
      range(produced, (produced += BATCH)).map((i) => ({ value: `${i}`, partition: i % PARTITIONS })),
    );
  // The list holds 500 records, so the producer waits for the page instead of running freely.
  const produceUntil = async (done) => {
    let isDone = false;
    const waiting = done.finally(() => (isDone = true));
    for (let batches = 0; !isDone && batches < MAX_BATCHES_BEFORE_KILL; batches++) {
      await produceBatch();
      await Promise.race([
        waiting,
        status
          .getByText(`${produced} records received`)
          .waitFor()
          .catch(() => {}),
      ]);
    }
    await waiting;
  };
  await produceBatch();
  await produceUntil(Promise.all([status.getByText('Reconnecting').waitFor(), kill(t, serving.id)]));
  await produceBatch();
  await status.getByText('Tailing').waitFor();
  await produceBatch();

  await eventually(async () => {
    const shown = (await column(page, 'Value')).map(Number).reverse();
    for (const partition of range(0, PARTITIONS)) {
      const inPartition = (i) => i % PARTITIONS === partition;
      assert.deepEqual(shown.filter(inPartition), range(0, produced).filter(inPartition));
    }
  });
  await status.getByText(`${produced} records received`, { exact: true }).waitFor();
});
