import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, createTopic, eventually } from '../../kit/cluster.js';
import { expectValues, produce } from '../../kit/messages.js';

const link = (page, name) => page.getByRole('link', { name, exact: true });
const MARKUP = '<img src=x onerror=alert(1)>';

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
  await checkAppearance(page, 'decoded');
  await page.getByRole('button', { name: 'Base64', exact: true }).click();
  await eventually(async () => assert.equal(await shown(), value.toString('base64')));
  await link(page, `Value: id ${id}`).click();
  await link(page, `${topic}-value`).waitFor();
});

test('a typed topic encodes indented JSON from the form, and the reason of a decoding error stays text', async (t) => {
  const topic = await createTopic(t, 'typed', 1, { configs: [{ name: 'value.schema.validation', value: 'id' }] });
  const { id } = await api('POST', `/subjects/${topic}-value/versions`, { schema: '{"type":"map","values":"long"}' });
  const truncated = Buffer.from([0, 0, 0, 0, 0, 2, 2 * MARKUP.length, ...Buffer.from(MARKUP)]);
  truncated.writeInt32BE(id, 1);
  await produce(topic, [{ value: truncated }]);

  const page = await openConsole(t, `topics/${topic}/produce`);
  await page.getByLabel('Value', { exact: true }).fill(JSON.stringify({ [MARKUP]: 7 }, null, 2));
  await page.getByText('encode=value').waitFor();
  await page.getByRole('button', { name: 'Produce', exact: true }).click();
  await link(page, 'Offset 1 in partition 0').click();
  await page.locator('.content pre').getByText(MARKUP).waitFor();

  await page.goto(page.url().replace(/1$/, '0'));
  await page.locator('.callout', { hasText: 'The value is shown as it is stored.' }).getByText(MARKUP).waitFor();
  await checkAppearance(page, 'decode-error');
  assert.equal(await page.locator('main img').count(), 0);
});
