import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openConsole } from '../../kit/browser.js';
import { api, createTopic, eventually } from '../../kit/cluster.js';
import { expectValues, produce } from '../../kit/messages.js';

const link = (page, name) => page.getByRole('link', { name, exact: true });

test('records with a schema id are shown as JSON with exact numbers, also in a topic that is not typed', async (t) => {
  const topic = await createTopic(t, 'decoded');
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }] });
  const { id } = await api('POST', `/subjects/${topic}-value/versions`, { schema });
  const largestLong = [0xfe, ...Array(8).fill(0xff), 0x01];
  const value = Buffer.from([0, 0, 0, 0, 0, ...largestLong]);
  value.writeInt32BE(id, 1);
  await produce(topic, [{ value }, { value: 'plain' }]);
  const page = await openConsole(t, `topics/${topic}/messages?from=earliest`);
  await expectValues(page, ['{"id":9223372036854775807}', 'plain']);
  await link(page, 'Offset 0 of partition 0').click();
  const shown = () => page.locator('.record .content pre').textContent();
  await eventually(async () => assert.match(await shown(), /"id": 9223372036854775807/));
  await page.getByRole('button', { name: 'Base64', exact: true }).click();
  await eventually(async () => assert.equal(await shown(), value.toString('base64')));
  await link(page, `Schema id ${id}`).click();
  await link(page, `${topic}-value`).waitFor();
});
