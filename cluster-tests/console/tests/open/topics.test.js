// The list of topics, a topic's summary and settings, the keyboard shortcuts, and a path prefix.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, brokerUrl, createTopic, eventually, uniqueName, v3 } from '../../kit/cluster.js';
import { button, link } from '../../kit/controls.js';
import { startProxy } from '../../kit/proxy.js';

const heading = (page, name) => page.getByRole('heading', { name, level: 1, exact: true });
const setting = (topic, name) => v3('GET', `/topics/${topic}/configs/${name}`);

function hasNames(page, expected) {
  return eventually(async () => assert.deepEqual(await page.locator('tbody th a').allTextContents(), expected));
}

/** Submits a dialog, and waits for an error that is attached to a control. */
async function rejects(dialog, label, message) {
  await dialog.getByLabel(label).press('Enter');
  await dialog.getByRole('alert').getByText(message).waitFor();
  assert.equal(await dialog.getByLabel(label).getAttribute('aria-invalid'), 'true');
}

test('a topic is created after its errors are corrected, and appears in another window', async (t) => {
  const existing = await createTopic(t, 'orders');
  const name = `${existing}-eu`;
  t.after(() => v3('DELETE', `/topics/${name}`));
  const observer = await openConsole(t, `topics?q=${existing}`);
  await hasNames(observer, [existing]);
  await observer.locator('#freshness').getByText('Live').waitFor();

  const page = await openConsole(t, `topics?q=${name}`);
  await button(page, `Create ${name}`).waitFor();
  await checkAppearance(page, 'topics-no-match');
  await button(page, `Create ${name}`).click();
  const dialog = page.getByRole('dialog');
  assert.equal(await dialog.getByLabel(/^Name/).inputValue(), name);
  await dialog.getByLabel(/^Name/).fill('<script>alert(1)</script>');
  await rejects(dialog, /^Name/, 'may only contain letters');
  await dialog.getByLabel(/^Name/).fill(existing);
  await rejects(dialog, /^Name/, 'already exists');
  await dialog.getByLabel(/^Name/).fill(name);
  await dialog.getByLabel('Partitions').fill('4');
  await dialog.getByLabel('Replication factor').fill('9');
  await dialog.getByLabel('Settings').fill('retention.ms = 1.5d\nretention.bytes=1GiB');
  await rejects(dialog, 'Replication factor', 'larger than available brokers');
  assert.match(await dialog.locator('pre').textContent(), /^curl -X POST .*"value":"129600000"/s);
  await checkAppearance(page, 'topics-create');
  await dialog.getByLabel('Replication factor').fill('2');
  await button(dialog, 'Create topic').dblclick();

  await page.getByText(`Created the topic ${name} with 4 partitions.`).waitFor();
  await hasNames(observer, [existing, name]);
  assert.equal((await setting(name, 'retention.bytes')).value, '1073741824');
});

test('the list keeps its filter and order in the URL, and works by keyboard', async (t) => {
  const prefix = uniqueName('shop');
  const [carts, orders, payments] = await Promise.all([
    createTopic(t, `${prefix}.carts`, 2, { configs: [{ name: 'cleanup.policy', value: 'compact' }] }),
    createTopic(t, `${prefix}.orders`, 3),
    createTopic(t, `${prefix}.payments`, 1),
  ]);
  const page = await openConsole(t, 'api');
  await heading(page, 'API').waitFor();
  await page.keyboard.type('gt');
  await heading(page, 'Topics').waitFor();
  await page.keyboard.type(`/${prefix}`);
  await hasNames(page, [carts, orders, payments]);
  await button(page, 'Partitions').click();
  await hasNames(page, [orders, carts, payments]);
  await page.reload();
  await hasNames(page, [orders, carts, payments]);
  await checkAppearance(page, 'topics');

  await button(page, 'No leader').click();
  await page.getByText('No matching topic has this problem').waitFor();
  await page.goBack();
  await hasNames(page, [orders, carts, payments]);
  await page.keyboard.type('jjjk');
  await page.keyboard.press('Enter');
  await heading(page, carts).waitFor();

  await page.keyboard.type('?');
  await page.getByLabel('Enable these shortcuts').uncheck();
  await checkAppearance(page, 'shortcuts');
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await page.keyboard.type('gt');
  assert.ok(page.url().endsWith(carts));
});

test('the list requests one page at a time, and hides internal topics', async (t) => {
  const page = await openConsole(t, 'topics?q=__');
  const topic = await createTopic(t, 'paged');
  const group = uniqueName('paged');
  await api('PUT', `/consumers/${group}/offsets`, { offsets: [{ topic, partition: 0, offset: 0 }] });
  t.after(() => v3('DELETE', `/consumer-groups/${group}`).catch(() => {}));
  await page.getByText('No topic matches the filter').waitFor();
  await button(page, 'Show internal topics').click();
  await page.getByRole('row', { name: /__consumer_offsets Internal/ }).waitFor();

  const requested = new Set();
  page.on('request', (request) => request.resourceType() === 'fetch' && requested.add(request.url()));
  await page.goto(`${brokerUrl()}/console/topics?q=${topic}&page=2`);
  await link(page, 'Previous').click();
  await hasNames(page, [topic]);
  assert.deepEqual(
    [...requested].filter((url) => url.includes(topic)).map((url) => url.replace(brokerUrl(), '')),
    [2, 1].map((number) => `/ottla/v1/topics?q=${topic}&page=${number}&page_size=50`),
  );
});

test('adding partitions to the topic of an ordered queue needs a confirmation', async (t) => {
  const topic = await createTopic(t, 'ordered', 2);
  await api('POST', `/topics/${topic}`, { records: [{ key: 'a', value: 1 }] });
  const queue = uniqueName('steps');
  await api('PUT', `/queues/${queue}`, { topic, ordering: 'key' });

  const page = await openConsole(t, `topics/${topic}`);
  await button(page, 'Add partitions').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(`${queue} can deliver its records out of order`).waitFor();
  assert.ok(await button(dialog, 'Add partitions').isDisabled());
  await dialog.getByLabel(`Type ${topic} to confirm`).fill(topic);
  await button(dialog, 'Add partitions').click();
  await dialog.getByText('Cannot add partitions').waitFor();
  await dialog.getByLabel('Also if records are unsettled').check();
  await button(dialog, 'Add partitions').click();
  await eventually(async () => assert.equal((await v3('GET', `/topics/${topic}`)).partitions_count, 3));
});

test('a topic gets a higher replication factor', async (t) => {
  const topic = await createTopic(t, 'single', 1, { replication_factor: 1 });
  const page = await openConsole(t, `topics/${topic}`);
  await button(page, 'Add replicas').click();
  await button(page.getByRole('dialog'), 'Add replicas').click();
  await eventually(async () => assert.equal((await v3('GET', `/topics/${topic}`)).replication_factor, 2));
});

test('the summary shows readers, settings and the schema as text; a topic grows and is cloned', async (t) => {
  const topic = await createTopic(t, 'payments', 2, { configs: [{ name: 'retention.ms', value: '259200000' }] });
  const group = `<img src=x onerror=alert(1)> ${uniqueName('billing')}`;
  const queue = uniqueName('receipts');
  const schema = '{"description":"<script>alert(1)</script>","properties":{"id":{"maximum":9007199254740993}}}';
  await api('PUT', `/topics/${topic}/schema`, schema);
  await api('POST', `/topics/${topic}/partitions/0`, { records: [1, 2, 3].map((id) => ({ value: { id } })) });
  await api('PUT', `/consumers/${encodeURIComponent(group)}/offsets`, {
    offsets: [{ topic, partition: 0, offset: 1 }],
  });
  await api('PUT', `/queues/${queue}`, { topic });
  t.after(() =>
    Promise.allSettled([
      api('DELETE', `/queues/${queue}`),
      v3('DELETE', `/consumer-groups/${encodeURIComponent(group)}`),
      v3('DELETE', `/topics/${topic}-copy`),
    ]),
  );

  const page = await openConsole(t, `topics/${topic}`);
  await page.getByRole('row', { name: `${group} Consumer group 2` }).waitFor();
  await page.getByRole('row', { name: `${queue} Queue 3` }).waitFor();
  await page.locator('.stats > div', { hasText: /Records\s*3/ }).waitFor();
  await page.locator('.facts').getByText('3 d 259200000').waitFor();
  assert.match(await page.locator('.schema pre').textContent(), /<script>alert\(1\)<\/script>.*9007199254740993/s);
  await checkAppearance(page, 'topic-summary');

  await button(page, 'Add partitions').click();
  await page.getByLabel('New number of partitions').fill('5');
  await page.keyboard.press('Enter');
  await page.getByText('5 partitions · replication factor 3').waitFor();

  await button(page, 'Clone').click();
  await button(page.getByRole('dialog'), 'Create topic').click();
  await heading(page, `${topic}-copy`).waitFor();
  assert.equal((await v3('GET', `/topics/${topic}-copy`)).partitions_count, 5);
  assert.equal((await setting(`${topic}-copy`, 'retention.ms')).value, '259200000');
});

test('a setting is edited with a unit, validated by the broker, and reset', async (t) => {
  const topic = await createTopic(t, 'events');
  const page = await openConsole(t, `topics/${topic}/config`);
  const dialog = page.getByRole('dialog');
  await button(page, 'Edit retention.ms').click();
  assert.equal(await dialog.getByLabel('Value').inputValue(), '7 d');
  await dialog.getByLabel('Value').fill('1GiB');
  await rejects(dialog, 'Value', 'The unit "GiB" is unknown');
  await dialog.getByLabel('Value').fill('<a href="javascript:alert(1)">x</a>');
  await rejects(dialog, 'Value', `Invalid value '<a href="javascript:alert(1)">x</a>'`);
  assert.equal(await dialog.locator('a').count(), 0);
  await dialog.getByLabel('Value').fill('36h');
  await dialog.getByText(/Current value\s*7 d 604800000\s*New value\s*36 h 129600000/).waitFor();
  await dialog.getByText('may permanently delete records').waitFor();
  await checkAppearance(page, 'topic-setting-edit');
  await button(dialog, 'Save').click();
  await page.getByRole('row', { name: /^retention.ms.*36 h 129600000 Default: 7 d Topic/ }).waitFor();

  await button(page, 'Edit segment.ms').click();
  await dialog.getByLabel('Value').fill('9007199254740993');
  await button(dialog, 'Save').click();
  await page.getByRole('row', { name: /^segment.ms.*9007199254740993/ }).waitFor();
  await button(page, 'Edit compression.type').click();
  await dialog.getByLabel('Value').selectOption('zstd');
  await button(dialog, 'Save').click();
  await button(page, 'Reset compression.type').waitFor();
  // The clicks have scrolled the page, and axe reports a tab that is half under the sticky header.
  await page.evaluate(() => scrollTo(0, 0));
  await checkAppearance(page, 'topic-settings');

  await button(page, 'Overridden only').click();
  await button(page, 'Reset retention.ms').click();
  await dialog.getByText(/New value\s*7 d/).waitFor();
  await button(dialog, 'Reset to default').click();
  await eventually(async () =>
    assert.deepEqual(await page.locator('tbody b').allTextContents(), ['compression.type', 'key.format', 'segment.ms']),
  );
  assert.equal(
    await page
      .getByRole('row', { name: /^key.format/ })
      .getByRole('button')
      .count(),
    0,
  );
  assert.equal((await setting(topic, 'retention.ms')).source, 'DEFAULT_CONFIG');
});

test('a setting that takes a word or a number is edited as text', async (t) => {
  const topic = await createTopic(t, 'keyed');
  const page = await openConsole(t, `topics/${topic}/config`);
  const dialog = page.getByRole('dialog');
  await button(page, 'Edit key.schema.version').click();
  await dialog.getByLabel('Value').fill('1');
  await button(dialog, 'Save').click();
  await eventually(async () => assert.equal((await setting(topic, 'key.schema.version')).value, '1'));
});

test('deleting a topic requires its name, and another window shows when it was deleted', async (t) => {
  const topic = await createTopic(t, 'obsolete');
  const observer = await openConsole(t, `topics/${topic}/config`);
  await observer.getByText('1 partition ·').waitFor();
  const page = await openConsole(t, `topics/${topic}`);
  await button(page, 'Delete').click();
  await page.getByLabel(`Type ${topic} to confirm`).fill(topic.slice(0, -1));
  assert.ok(await button(page, 'Delete topic').isDisabled());
  await checkAppearance(page, 'topic-delete');
  await page.getByLabel(`Type ${topic} to confirm`).fill(topic);
  await button(page, 'Delete topic').click();
  await heading(page, 'Topics').waitFor();

  await observer.getByText(/This topic was deleted at \d\d:\d\d:\d\d/).waitFor();
  await checkAppearance(observer, 'topic-deleted');
  await observer.reload();
  await observer.getByText('This topic does not exist').waitFor();
});

test('the console works behind a path prefix, from a deep link and after a reload', async (t) => {
  const topic = await createTopic(t, 'proxied');
  const server = await startProxy(t, '/x/y', [brokerUrl()]);
  const page = await openConsole(t, `topics/${topic}/config?q=retention.bytes`, { server });
  await button(page, 'Edit retention.bytes').click();
  await page.getByRole('dialog').getByLabel('Value').fill('2GiB');
  await page.getByText(`curl -X PUT ${server}/v3/clusters/`).waitFor();
  await page.keyboard.press('Enter');
  await button(page, 'Reset retention.bytes').waitFor();

  await link(page, 'Summary').click();
  assert.equal(page.url(), `${server}/console/topics/${topic}`);
  await page.reload();
  await page.getByText('Up to 2 GiB per partition').waitFor();
  await page.locator('#freshness').getByText('Live').waitFor();
  await v3('PATCH', `/topics/${topic}`, { partitions_count: 2 });
  await page.getByText('2 partitions ·').waitFor();

  await page.goto(`${server}/console`);
  await link(page.getByRole('navigation', { name: 'Sections' }), 'Topics').click();
  assert.equal(page.url(), `${server}/console/topics`);
});

test('the pages for users and ACLs report that security is disabled', async (t) => {
  const page = await openConsole(t, 'users');
  await page.getByText('Authentication is disabled').waitFor();
  await link(page.getByRole('navigation', { name: 'Sections' }), 'ACLs').click();
  await page.getByText('Authorization is disabled').waitFor();
  await checkAppearance(page, 'acls-disabled');
});
