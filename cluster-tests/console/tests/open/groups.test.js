// Consumer groups, queues and subscriptions.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, createTopic, eventually, nodes, uniqueName, v3 } from '../../kit/cluster.js';
import { button, submit } from '../../kit/controls.js';

const V2 = { 'Content-Type': 'application/vnd.kafka.v2+json' };

const groupPath = (group) => `/consumer-groups/${encodeURIComponent(group)}`;
const notice = (page, text) => page.locator('.notices .callout', { hasText: text }).last();

function produce(topic, partition, count) {
  const records = Array.from({ length: count }, (_, n) => ({ partition, value: { order: n } }));
  return api('POST', `/topics/${topic}`, { records });
}

/** Commits offsets in a topic's first partitions. The group is deleted when the test ends. */
async function commit(t, group, topic, ...positions) {
  const offsets = positions.map((offset, partition_id) => ({ topic_name: topic, partition_id, offset }));
  await eventually(() => v3('PUT', `${groupPath(group)}/offsets`, { offsets }));
  t.after(() => v3('DELETE', groupPath(group)).catch(() => {}));
}

async function offsetsOf(group) {
  return (await v3('GET', `${groupPath(group)}/offsets`)).offsets.map((one) => one.offset);
}

/** Returns the texts of a table's cells, by row. */
function cells(page, name) {
  return page
    .getByRole('region', { name })
    .locator('tbody tr')
    .evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.innerText.replace(/\s+/g, ' ').trim())));
}

/** Waits until the given columns of a table have the expected texts. */
function expectCells(page, name, [from, to], expected) {
  return eventually(async () =>
    assert.deepEqual(
      (await cells(page, name)).map((row) => row.slice(from, to)),
      expected,
    ),
  );
}

function expectFigure(page, label, value) {
  const figure = page.locator('.stats > div', { has: page.getByText(label, { exact: true }) }).locator('dd');
  return eventually(async () => assert.equal((await figure.innerText()).split('\n')[0], value));
}

test('the list loads the lag only of visible groups, with three requests at a time', async (t) => {
  const topic = await createTopic(t, 'clicks');
  await produce(topic, 0, 100);
  const prefix = uniqueName('reader');
  const name = (n) => `${prefix}-${String(n).padStart(2, '0')}`;
  await Promise.all(Array.from({ length: 60 }, (_, n) => commit(t, name(n), topic, n)));

  const page = await openConsole(t, 'groups?q=no-such-group');
  await page.getByText('No group matches').waitFor();
  const requested = new Set();
  let [running, most] = [0, 0];
  await page.route(/\/lags$/, async (route) => {
    requested.add(route.request().url().split('/').at(-2));
    most = Math.max(most, ++running);
    const response = await route.fetch();
    running--;
    await route.fulfill({ response });
  });
  await page.getByLabel('Filter groups').fill(prefix);
  const lagOf = async (row) => (await cells(page, 'Consumer groups'))[row]?.[4];
  await eventually(async () => assert.deepEqual([await lagOf(0), await lagOf(10)], ['100', '90']));
  assert.deepEqual((await cells(page, 'Consumer groups'))[1], [name(1), 'Empty', topic, '0', '99']);
  assert.ok(!requested.has(name(25)), 'the lag of a row below the screen was requested');
  await page.getByRole('link', { name: name(49) }).scrollIntoViewIfNeeded();
  await eventually(async () => assert.equal(await lagOf(49), '51'));
  assert.ok(!requested.has(name(50)), 'the lag of a row on the next page was requested');
  assert.ok(most <= 3, `${most} concurrent requests`);
  await page.unrouteAll({ behavior: 'wait' });

  await page.getByRole('link', { name: 'Next' }).click();
  await eventually(async () => assert.equal(await lagOf(9), '41'));
  await checkAppearance(page, 'groups');
  await button(page, 'Stable').click();
  await page.getByText('No group matches').waitFor();
  await page.goBack();
  await page.getByText('Page 2 of 2').waitFor();
});

test('a group with markup in its id is shown as text, and can be deleted', async (t) => {
  const topic = await createTopic(t, 'markup');
  const unique = uniqueName('x');
  const group = `javascript:alert(1)//<script>alert(2)</script><img src=x onerror=alert(3)>?a=%2F&b#${unique}`;
  await commit(t, group, topic, 0);

  const page = await openConsole(t, `groups?q=${unique}`);
  await page.getByRole('link', { name: group }).click();
  await page.getByRole('heading', { name: group, level: 1 }).waitFor();
  await expectCells(page, 'Lag of each partition', [0, 5], [[topic, '0', '0', '0', '0']]);
  assert.equal(await page.locator('main :is(script, img)').count(), 0);

  await button(page, 'Delete group').click();
  assert.ok(await button(page.getByRole('dialog'), 'Delete group').isDisabled());
  await page.getByLabel('to confirm').fill(group);
  await checkAppearance(page, 'group-delete');
  await submit(page, 'Delete group');
  await notice(page, `Deleted the group ${group}.`).waitFor();
  await page.getByRole('heading', { name: 'Consumer groups' }).waitFor();
  await page.goBack();
  await page.getByText('This group does not exist').waitFor();
});

test('a partition without a commit has no offset and no lag, and offsets are reset after a preview', async (t) => {
  const topic = await createTopic(t, 'orders', 3);
  await produce(topic, 0, 10);
  await produce(topic, 1, 5);
  await api('POST', `/topics/${topic}`, { records: [{ partition: 2, value: 1 }] });
  const group = uniqueName('billing');
  await commit(t, group, topic, 4);
  await v3('PUT', `${groupPath(group)}/offsets`, {
    offsets: [{ topic_name: topic, partition_id: 1, offset: 2, is_start: true }],
  });

  const page = await openConsole(t, `group?id=${group}`);
  const expectPartitions = (...rows) => expectCells(page, 'Lag of each partition', [2, 5], rows);
  await expectPartitions(['4', '10', '6'], ['Starts at 2 No commit', '5', '3'], ['No commit', '1', '–']);
  await expectFigure(page, 'Lag', '≥ 9');
  assert.equal(
    await page.getByRole('link', { name: '4', exact: true }).getAttribute('href'),
    `topics/${topic}/messages?p=0&from=4`,
  );
  await checkAppearance(page, 'group-empty');

  const expectPreview = (...rows) => expectCells(page, 'Preview of the offsets', [2, 6], rows);
  const expectNew = (...offsets) =>
    expectCells(
      page,
      'Preview of the offsets',
      [3, 4],
      offsets.map((offset) => [offset]),
    );
  await button(page, 'Reset offsets').click();
  await expectPreview(['4', '0', '6', '10'], ['2', '0', '3', '5'], ['No commit', '0', '–', '1']);
  await page.getByLabel('Reset to').selectOption('latest');
  await expectNew('10', '5', '1');
  await page.getByLabel('Reset to').selectOption('time');
  await page.locator('[name=time]').fill('2001-01-01T00:00');
  await expectNew('0', '0', '0');
  await page.locator('[name=time]').fill('2101-01-01T00:00');
  await expectNew('10', '5', '1');
  await page.getByLabel('Reset to').selectOption('shift');
  await page.getByLabel('Number of offsets').fill('-3');
  await expectPreview(['4', '1', '6', '9'], ['2', 'Earliest 0', '3', '5'], ['No commit', 'Unchanged', '–', '–']);
  assert.match(
    await page.locator('dialog .command').innerText(),
    /curl -X PUT .*\/offsets[^]*"partition_id":0,"offset":1}/,
  );
  await checkAppearance(page, 'group-reset');
  assert.deepEqual(await offsetsOf(group), [4, 2]);
  await submit(page, 'Reset offsets');
  await expectPartitions(['1', '10', '9'], ['0', '5', '5'], ['No commit', '1', '–']);

  await button(page, `Reset partition 1 of ${topic}`).click();
  await page.getByLabel('Reset to').selectOption('offset');
  await page.locator('[name=offset]').fill('3');
  await expectPreview(['0', '3', '5', '2']);
  await submit(page, 'Reset offsets');
  assert.deepEqual(await offsetsOf(group), [1, 3]);
});

test('a group shows its HTTP and Kafka members, and has no reset until they have left', async (t) => {
  const topic = await createTopic(t, 'payments', 4);
  await produce(topic, 0, 3);
  const group = uniqueName('shipping');
  await commit(t, group, topic, 0, 0, 0, 0);
  const instance = `/consumers/${group}/instances/web-1`;
  await api('POST', `/consumers/${group}`, { name: 'web-1' }, V2);
  await api('POST', `${instance}/subscription`, { topics: [topic] }, V2);
  const { kafkaAddress } = nodes().find((node) => node.kafkaAddress);
  const settings = ['client.id=kcat-1', 'heartbeat.interval.ms=200'].flatMap((setting) => ['-X', setting]);
  const kcat = spawn('kcat', ['-b', kafkaAddress, ...settings, '-G', group, topic], { stdio: 'ignore' });
  t.after(() => kcat.kill('SIGKILL'));
  await once(kcat, 'spawn');

  const page = await openConsole(t, `group?id=${group}`);
  await eventually(async () => {
    // An HTTP consumer releases partitions when it polls.
    await api('GET', `${instance}/records?timeout=100`);
    const members = (await cells(page, 'Members of the group')).sort((a, b) => a[1].localeCompare(b[1]));
    assert.deepEqual(
      members.map((row) => row.slice(1, 4)),
      [
        ['kcat-1', '127.0.0.1', 'Kafka'],
        ['web-1', '127.0.0.1', 'HTTP'],
      ],
    );
    members.forEach((row) => assert.match(row[4], new RegExp(`^${topic} \\d(–|, )\\d$`)));
  });
  await page.getByText(/Stop its members first:\s+kcat-1 \(127.0.0.1\), web-1 \(127.0.0.1\)/).waitFor();
  assert.ok(await button(page, 'Reset offsets').isDisabled());
  await checkAppearance(page, 'group');

  kcat.kill('SIGTERM');
  await api('DELETE', instance);
  await button(page, 'Reset offsets').click();
  await page.getByRole('region', { name: 'Preview of the offsets' }).waitFor();

  // A member that joins while the dialog is open makes the broker reject the reset.
  await api('POST', `/consumers/${group}`, { name: 'web-1' }, V2);
  await api('POST', `${instance}/subscription`, { topics: [topic] }, V2);
  await button(page.getByRole('dialog'), 'Reset offsets').click();
  await page.getByRole('alert').getByText('The group has active subscribers').waitFor();
  await api('DELETE', instance);
  await submit(page, 'Reset offsets');
  assert.deepEqual(await offsetsOf(group), [0, 0, 0, 0]);
  await v3('DELETE', groupPath(group));
});

test('a rejected record is listed with its reason and is redriven, and the pages never receive', async (t) => {
  const [topic, dead] = await Promise.all([createTopic(t, 'emails'), createTopic(t, 'emails-dead')]);
  await produce(topic, 0, 3);
  const headers = [{ key: '__dlq.errors.group', value: btoa('another-queue') }];
  await api('POST', `/topics/${dead}`, { records: [{ value: 'not of this queue', headers }] });
  const queue = uniqueName('mailer');
  const receive = (count) => api('POST', `/queues/${queue}/receive?timeout=10000&max_records=${count}`);

  const page = await openConsole(t, `queues?q=${queue}`);
  const paths = [];
  page.on('request', (request) => paths.push(new URL(request.url()).pathname));
  await button(page, 'Create queue').click();
  await page.getByLabel('Name', { exact: true }).fill(queue);
  await page.locator('[name=topic]').fill(topic);
  await page.getByLabel('Lease').first().fill('2 min');
  await page.getByLabel('Retry delays').fill('1 s, 1 min');
  await page.locator('[name=dead_letter_topic]').fill(topic);
  await button(page.getByRole('dialog'), 'Create queue').click();
  await page.locator('[name=dead_letter_topic][aria-invalid]').waitFor();
  await checkAppearance(page, 'queue-create');
  await page.locator('[name=dead_letter_topic]').fill(dead);
  await submit(page, 'Create queue');
  await expectCells(page, 'Queues', [0, 6], [[queue, topic, '3', '0', '0', '0']]);
  await checkAppearance(page, 'queues');

  // The request would replace the settings of the existing queue.
  await button(page, 'Create queue').click();
  await page.getByLabel('Name', { exact: true }).fill(queue);
  await page.getByText('belongs to an existing queue').waitFor();
  await button(page, 'Cancel').click();

  await page.getByRole('region', { name: 'Queues' }).getByRole('link', { name: queue }).click();
  await page.getByText('No dead letters').waitFor();
  const [first, second] = await receive(2);
  await api('POST', `/queues/${queue}/ack`, { receipts: [first.receipt] });
  await api('POST', `/queues/${queue}/reject`, { receipts: [second.receipt], reason: 'Invalid <b>address</b>' });
  await expectCells(
    page,
    'Dead letters of the queue',
    [1, 5],
    [['Partition 0, offset 1', 'Rejected 1 delivery', 'Invalid <b>address</b>', '{"order":1}']],
  );
  assert.equal(
    await page.getByRole('link', { name: 'Partition 0, offset 1' }).getAttribute('href'),
    `topics/${topic}/messages/0/1`,
  );
  await expectFigure(page, 'Dead', '1');
  await checkAppearance(page, 'queue');

  await button(page, 'Redrive').click();
  await checkAppearance(page, 'queue-redrive');
  await submit(page, 'Redrive');
  await notice(page, 'Redrove 1 record').waitFor();
  assert.deepEqual(
    (await receive(5)).map((record) => [record.offset, record.delivery_count]),
    [
      [1, 1],
      [2, 1],
    ],
  );

  await button(page, 'Edit settings').click();
  await page.getByLabel('Maximum deliveries').fill('7');
  await checkAppearance(page, 'queue-settings');
  await submit(page, 'Save settings');
  const { lease_ms, max_deliveries, retry_ms, dead_letter_topic } = await api('GET', `/queues/${queue}`);
  assert.deepEqual([lease_ms, max_deliveries, retry_ms, dead_letter_topic], [120_000, 7, [1000, 60_000], dead]);

  await button(page, 'Seek').click();
  await page.getByLabel('to confirm').fill(queue);
  await checkAppearance(page, 'queue-seek');
  await submit(page, 'Seek');
  await expectFigure(page, 'Available', '3');

  await button(page, 'Delete queue').click();
  await page.getByLabel('to confirm').fill(queue);
  await checkAppearance(page, 'queue-delete');
  await submit(page, 'Delete queue');
  await page.getByRole('heading', { name: 'Queues' }).waitFor();
  await page.goBack();
  await page.getByText('This queue does not exist').waitFor();
  assert.ok(!paths.some((path) => path.endsWith('/receive')));
});

test("a share group's queue is ordered, filtered and paused, and its records are cancelled and made due", async (t) => {
  const [topic, other] = await Promise.all([createTopic(t, 'jobs'), createTopic(t, 'other-jobs')]);
  const name = `<b>a/b</b> ${uniqueName('workers')}`;
  const path = `/queues/${encodeURIComponent(name)}`;
  for (const one of [other, topic]) {
    await api('PUT', `${path}?share_group=true`, { topic: one });
  }
  const page = await openConsole(t, `queue?id=${encodeURIComponent(name)}`);
  await page.getByRole('link', { name: topic, exact: true }).click();
  await page.locator('.page-head').getByRole('link', { name: topic, exact: true }).waitFor();
  await button(page, 'Edit settings').click();
  await page.getByLabel('Ordering').selectOption('key');
  await page.locator('[name=filter]').fill('value.n > <b>');
  await button(page, 'Save settings').click();
  assert.equal(await page.locator('dialog mark').innerText(), '<b>');
  await checkAppearance(page, 'queue-filter-error');
  await page.locator('[name=filter]').fill('not value.n = 0');
  await submit(page, 'Save settings');

  const records = [0, 1, 2].map((n) => ({ key: n, value: { n }, delay_ms: n * 600_000 }));
  await api('POST', `/topics/${topic}`, { records });
  await api('POST', `${path}/receive?topic=${topic}&timeout=500`);
  await expectFigure(page, 'Filtered', '1');
  const held = (offset) => [`Partition 0, offset ${offset}`, 'Delayed'];
  await expectCells(page, 'Held records', [0, 2], [held(1), held(2)]);
  await button(page, 'Pause').click();
  await submit(page, 'Pause');
  await page.getByText('Paused', { exact: true }).waitFor();
  await checkAppearance(page, 'queue-share-group');
  await button(page, 'Cancel offset 1 of partition 0').click();
  await submit(page, 'Cancel record');
  await expectFigure(page, 'Cancelled', '1');
  await button(page, 'Make due: offset 2 of partition 0').click();
  await submit(page, 'Make due');
  await expectFigure(page, 'Available', '1');
  assert.equal(await page.locator('main b').count(), 0);
  assert.equal((await api('GET', `${path}?topic=${other}`)).paused, false);

  await page.goto(new URL(`topics/${topic}/messages?follow=1&q=value.n > 8 or`, page.url()).href);
  await page.locator('#filter-error mark').waitFor();
  await page.locator('[name=q]').fill('value.n > 8 or value =* "A"');
  await button(page, 'Apply').click();
  await page.getByText('Tailing').waitFor();
  await api('POST', `/topics/${topic}`, { records: [{ value: { n: 8 } }, { value: { n: 9 } }] });
  await page.getByText('{"n":9}').waitFor();
  assert.equal(await page.locator('.records tbody tr').count(), 1);
  await page.getByText('Filter syntax').click();
  await checkAppearance(page, 'messages-filtered-tail');
});

test('a subscription shows its secret once and its failures, and is paused, redriven and rotated', async (t) => {
  const [topic, dead] = await Promise.all([createTopic(t, 'invoices'), createTopic(t, 'invoices-dead')]);
  const deliveries = [];
  let status = 500;
  const receiver = createServer(async (request, response) => {
    deliveries.push({ headers: request.headers, body: Buffer.concat(await request.toArray()).toString(), status });
    response.writeHead(status).end();
  }).listen(0, '127.0.0.1');
  t.after(() => receiver.close().closeAllConnections());
  await once(receiver, 'listening');
  const expectAccepted = (count, secret) =>
    eventually(() => {
      const accepted = deliveries.filter((one) => one.status === 204);
      assert.equal(accepted.length, count);
      const { headers, body } = accepted.at(-1);
      const hmac = createHmac('sha256', Buffer.from(secret.replace('whsec_', ''), 'base64'));
      const signature = hmac
        .update(`${headers['webhook-id']}.${headers['webhook-timestamp']}.${body}`)
        .digest('base64');
      assert.equal(headers['webhook-signature'], `v1,${signature}`);
    });
  const name = uniqueName('accounting');

  const page = await openConsole(t, `subscriptions?q=${name}`);
  await button(page, 'Create subscription').click();
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.locator('[name=topic]').fill(topic);
  await page.locator('[name=url]').fill(`http://127.0.0.1:${receiver.address().port}/hook`);
  await page.getByLabel('Retry delays').fill('100 ms');
  await page.locator('[name=dead_letter_topic]').fill(dead);
  await page.getByLabel('Request headers').fill('Authorization: Bearer hush');
  assert.match(await page.locator('dialog .command').innerText(), /"Authorization":"…"/);
  await checkAppearance(page, 'subscription-create');
  await submit(page, 'Create subscription');
  const secret = await page.locator('.secret').innerText();
  await produce(topic, 0, 1);
  await eventually(async () =>
    assert.match((await cells(page, 'Subscriptions'))[0].join('|'), /Active\|Status 500.*\|1\|0$/),
  );
  await checkAppearance(page, 'subscriptions');

  await button(page, 'Dismiss').click();
  await page.getByRole('link', { name }).click();
  await page.getByText(/Last failure: .*500/).waitFor();
  await expectCells(page, 'Dead letters of the queue', [2, 3], [['Too many failures 2 deliveries']]);
  assert.ok(!(await page.content()).includes(secret));
  await checkAppearance(page, 'subscription');

  await button(page, 'Edit settings').click();
  await page.getByLabel('Rate limit').fill('50');
  await checkAppearance(page, 'subscription-settings');
  await submit(page, 'Save settings');

  await button(page, 'Pause').click();
  await checkAppearance(page, 'subscription-pause');
  await submit(page, 'Pause');
  await page.getByText('Paused', { exact: true }).waitFor();
  status = 204;
  await button(page, 'Redrive').click();
  await submit(page, 'Redrive');
  await expectFigure(page, 'Available', '1');
  await button(page, 'Resume').click();
  await submit(page, 'Resume');
  await expectAccepted(1, secret);
  assert.equal(deliveries.at(-1).headers.authorization, 'Bearer hush');

  await button(page, 'Rotate secret').click();
  await page.getByLabel('Keep the old secret for').fill('0');
  await checkAppearance(page, 'subscription-rotate');
  await submit(page, 'Rotate secret');
  const rotated = await page.locator('.secret').innerText();
  await button(page, 'Seek').click();
  await page.getByLabel('Continue at').selectOption('positions');
  await page.locator('[name=positions]').fill('0');
  await page.getByLabel('to confirm').fill(name);
  await submit(page, 'Seek');
  await expectAccepted(2, rotated);

  status = 410;
  await produce(topic, 0, 1);
  await page.getByText('Disabled', { exact: true }).waitFor();
  await button(page, 'Delete subscription').click();
  await page.getByLabel('to confirm').fill(name);
  await submit(page, 'Delete subscription');
  await page.getByRole('heading', { name: 'Subscriptions' }).waitFor();
  assert.ok(!(await api('GET', '/subscriptions')).subscriptions.some((one) => one.name === name));
});
