import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { createTopic, eventually } from '../../kit/cluster.js';
import { button, link } from '../../kit/controls.js';
import { column, expectValues, produce, range } from '../../kit/messages.js';

const expectColumn = (page, title, cells) =>
  eventually(async () => assert.deepEqual(await column(page, title), cells.map(String)));

async function enter(page, label, text) {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press('Enter');
}

test('a text is found in keys, values and headers of all partitions, the newest first', async (t) => {
  const topic = await createTopic(t, 'payments', 6);
  const first = Math.floor(Date.now() / 60_000 - 60) * 60_000;
  const payment = (i) => ({
    key: `customer-${i}`,
    value: JSON.stringify({ event_id: crypto.randomUUID(), order: { id: i }, status: i % 10 ? 'PAID' : 'FAILED' }),
    headers: { agent: i === 77 ? 'Night <b>Shift</b>' : 'web' },
    timestamp: first + i * 1000,
  });
  await produce(topic, range(0, 400).map(payment));
  const failed = range(0, 40).map((i) => 390 - 10 * i);
  const page = await openConsole(t, `topics/${topic}/messages?limit=25`);
  await enter(page, 'Columns', 'order.id');
  await enter(page, 'Find text', 'customer-137');
  await expectColumn(page, 'Match', ['key customer-137']);
  await enter(page, 'Find text', 'night <b>shift');
  await expectColumn(page, 'Match', ['header agent: Night <b>Shift</b>']);

  await enter(page, 'Find text', 'failed');
  await expectColumn(page, 'order.id', failed.slice(0, 25));
  assert.deepEqual(await page.locator('.records mark').allTextContents(), Array(25).fill('FAILED'));
  await checkAppearance(page, 'records-text-search');
  await link(page, 'Next matches').click();
  await page.reload();
  await expectColumn(page, 'order.id', failed.slice(25));
  await page.getByLabel('Before').fill(new Date(first + 30_000).toISOString().slice(0, 19));
  await expectColumn(page, 'order.id', [20, 10, 0]);

  await button(page, 'Live tail').click();
  await page.getByText('Tailing').waitFor();
  await produce(
    topic,
    [{ key: 'k', value: 'text' }, payment(409), payment(410)].map((one) => ({ ...one, partition: 0 })),
  );
  await expectColumn(page, 'order.id', [410]);
});

test('the chosen decoders apply to the list, its columns and the permalink', async (t) => {
  const topic = await createTopic(t, 'binary');
  await produce(topic, [{ key: [0, 0, 0, 0, 0, 0, 1, 1], value: [0x81, 0xa1, 0x6e, 0x07] }]);
  const page = await openConsole(t, `topics/${topic}/messages?m=0:0&columns=n`);
  await page.getByLabel('Key decoder').selectOption('UUID');
  await page.getByText('The size in bytes is 8, but must be 16.').waitFor();
  await page.getByLabel('Key decoder').selectOption('Integer');
  await page.getByLabel('Value decoder').selectOption('MessagePack');
  await expectValues(page, ['{"n":7}']);
  await expectColumn(page, 'Key', [257]);
  await expectColumn(page, 'n', [7]);
  await checkAppearance(page, 'records-decoders');
  await link(page, 'Permalink').click();
  await link(page, 'Show in the list').waitFor();
  assert.equal(await page.locator('.record .content pre').textContent(), '{\n  "n": 7\n}');
});
