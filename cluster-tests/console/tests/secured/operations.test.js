// Each operation works with only the permission that the manual names for it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import kafkajs from 'kafkajs';
import { openConsole } from '../../kit/browser.js';
import {
  api,
  brokerUrl,
  createTopic,
  dataDir,
  eventually,
  ottla,
  PASSWORD,
  uniqueName,
  v3,
} from '../../kit/cluster.js';
import { button, link, submit } from '../../kit/controls.js';
import { produce } from '../../kit/messages.js';

const COPY_RATE = '/broker-configs/replica.recovery.max.bytes.per.second';
const firstPartition = async (topic) => (await api('GET', `/ottla/v1/topics/${topic}/replicas`)).partitions[0];

function allow(user, [operation, resource_type, resource_name]) {
  const entry = { pattern_type: 'LITERAL', principal: `User:${user}`, host: '*', permission: 'ALLOW' };
  return v3('POST', '/acls', { ...entry, operation, resource_type, resource_name });
}

async function userWith(t, ...permissions) {
  const user = uniqueName('operator');
  await v3('POST', '/users', { user_name: user, password: PASSWORD });
  t.after(() => v3('DELETE', `/users/${user}`));
  for (const permission of permissions) {
    await allow(user, permission);
  }
  return user;
}

test('DELETE on a topic allows deleting its records, but no reassignment', async (t) => {
  const topic = await createTopic(t, 'trimmed');
  await produce(topic, [{ value: 'old' }]);
  const user = await userWith(t, ['DELETE', 'TOPIC', topic]);
  const page = await openConsole(t, `topics/${topic}/partitions`, { user });
  await button(page, 'Delete records').click();
  await page.getByLabel('to confirm').fill(topic);
  await submit(page, 'Delete records');
  await eventually(async () => assert.equal((await firstPartition(topic)).log_start_offset, 1));
  assert.equal(await button(page, 'Reassign').count(), 0);
});

test('ALTER_CONFIGS on a topic allows setting its schema', async (t) => {
  const topic = await createTopic(t, 'typed');
  const user = await userWith(t, ['DESCRIBE', 'TOPIC', topic], ['ALTER_CONFIGS', 'TOPIC', topic]);
  const page = await openConsole(t, `topics/${topic}`, { user });
  await button(page, 'Set schema').click();
  await page.locator('[name=schema]').fill('{"type":"array"}');
  await submit(page, 'Set schema');
  assert.equal((await api('GET', `/topics/${topic}/schema`)).type, 'array');
});

test('ALTER on the cluster allows starting and cancelling a reassignment, and electing a leader', async (t) => {
  const topic = await createTopic(t, 'moved', 1, {
    partitions_count: undefined,
    replicas_assignments: { 0: [101, 102] },
  });
  await produce(topic, [{ value: 'to be copied' }]);
  await v3('PUT', COPY_RATE, { value: '0' });
  t.after(() => v3('DELETE', COPY_RATE));
  const replicas = async () => (await firstPartition(topic)).replicas.map((one) => one.broker_id);
  const alterCluster = ['ALTER', 'CLUSTER', 'kafka-cluster'];
  await allow('admin', alterCluster); // The only user with this ACL could not be deleted after the test.
  const user = await userWith(t, ['DESCRIBE', 'TOPIC', topic], alterCluster);
  const page = await openConsole(t, `topics/${topic}/partitions`, { user });
  await button(page, 'Reassign').click();
  await page.locator('[name=replicas]').fill('101, 103');
  await submit(page, 'Reassign');
  await eventually(async () => assert.deepEqual((await firstPartition(topic)).adding, [103]));

  await button(page, 'Cancel').click();
  await submit(page, 'Keep the old replicas');
  await eventually(async () => assert.deepEqual(await replicas(), [101, 102]));

  await button(page, 'Reassign').click();
  await page.locator('[name=replicas]').fill('102, 101');
  await submit(page, 'Reassign');
  await button(page, 'Elect leaders').click();
  await submit(page, 'Elect leaders');
  await eventually(async () => assert.equal((await firstPartition(topic)).leader, 102));
});

test('DESCRIBE on a transactional id shows its transaction, and WRITE allows aborting it', async (t) => {
  const topic = await createTopic(t, 'held');
  const transactionalId = uniqueName('billing');
  const user = await userWith(t, ['DESCRIBE', 'TRANSACTIONAL_ID', transactionalId]);
  const overview = await openConsole(t, '', { user: 'admin' });
  const producer = new kafkajs.Kafka({
    brokers: (await overview.locator('dt:text-is("bootstrap.servers") + dd').innerText()).trim().split(','),
    sasl: { mechanism: 'plain', username: 'admin', password: PASSWORD },
    logLevel: 0,
    retry: { retries: 10 },
  }).producer({ transactionalId, transactionTimeout: 300_000 });
  t.after(() => producer.disconnect());
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value: 'pending' }] });

  const page = await openConsole(t, 'transactions', { user });
  const permissions = page.waitForResponse((response) => response.url().includes(`transaction=${transactionalId}`));
  await link(page, transactionalId).click();
  assert.equal((await (await permissions).json()).may.abort, false);
  await page.locator('dt:text-is("Producer")').waitFor();
  assert.equal(await button(page, 'Abort').count(), 0);
  const asUser = { Authorization: `Basic ${btoa(`${user}:${PASSWORD}`)}` };
  await assert.rejects(api('POST', `/transactions/${transactionalId}/abort`, undefined, asUser), /returned 403/);

  await allow(user, ['WRITE', 'TRANSACTIONAL_ID', transactionalId]);
  await page.reload();
  await button(page, 'Abort').click();
  await page.getByLabel('Type abort to confirm').fill('abort');
  await submit(page, 'Abort transaction');
  await eventually(async () => assert.equal((await firstPartition(topic)).last_stable_offset, 2));
  await assert.rejects(transaction.commit());
});

test('`ottla search` needs READ on the topic', async (t) => {
  const [readable, other] = [await createTopic(t, 'readable'), await createTopic(t, 'other')];
  await produce(readable, [{ value: 'failed once' }, { value: 'paid' }, { value: 'FAILED again' }]);
  const user = await userWith(t, ['READ', 'TOPIC', readable], ['WRITE', 'TOPIC', other]);
  const passwordFile = join(dataDir, 'operator.password');
  writeFileSync(passwordFile, PASSWORD);
  const connection = ['--server', brokerUrl(), '--user', user, '--password-file', passwordFile];
  const search = (topic) => ottla('search', topic, 'failed', '--values', ...connection);

  assert.match(await search(readable), /^"?FAILED again"?\n"?failed once"?\n$/);
  await assert.rejects(search(other), { code: 5 });
});
