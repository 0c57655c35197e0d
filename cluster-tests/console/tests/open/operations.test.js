import assert from 'node:assert/strict';
import { test } from 'node:test';
import kafkajs from 'kafkajs';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, brokerUrl, createTopic, eventually, uniqueName } from '../../kit/cluster.js';
import { button, link, submit } from '../../kit/controls.js';
import { expectValues, produce, range } from '../../kit/messages.js';

test("a Kafka client connects to the overview's address, and its open transaction is shown and aborted", async (t) => {
  const topic = await createTopic(t, 'held');
  const page = await openConsole(t);
  const brokers = (await page.locator('dt:text-is("bootstrap.servers") + dd').innerText()).trim().split(',');
  const transactionalId = uniqueName('billing <b>#');
  const producer = new kafkajs.Kafka({ brokers, logLevel: 0, retry: { retries: 10 } }).producer({
    transactionalId,
    transactionTimeout: 300_000,
  });
  t.after(() => producer.disconnect());
  await producer.connect();
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ value: 'pending' }] });
  await produce(topic, [{ value: 'later' }]);

  await page.goto(`${brokerUrl()}/console/topics/${topic}`);
  await page.getByText('2 held back').waitFor();
  await checkAppearance(page, 'topic-held-back');
  await link(page.locator('.tabs'), 'Partitions').click();
  await page.getByText('Last stable offset').waitFor();
  await button(page, 'Delete records').click();
  await page.getByText('This keeps the 2 offsets that an open transaction holds back.').waitFor();
  await checkAppearance(page, 'delete-records-held-back');
  await page.keyboard.press('Escape');
  await link(page, 'Records').click();
  await page.getByText('No committed records yet').waitFor();
  await checkAppearance(page, 'records-held-back');
  await link(page, 'Show uncommitted records').click();
  await expectValues(page, ['later', 'pending']);
  await page.goto(`${page.url()}&text=pend&m=0:0`);
  await expectValues(page, ['pending']);
  await page.locator('.record .content').getByText('pending').waitFor();

  await link(page, 'Transactions').click();
  await link(page, transactionalId).click();
  await link(page, `${topic}-0`).waitFor();
  await checkAppearance(page, 'transactions');
  await button(page, 'Abort').click();
  await page.getByLabel('Type abort to confirm').fill('abort');
  await submit(page, 'Abort transaction');
  await page.getByText('No open transactions').waitFor();
  await page.goto(`${brokerUrl()}/console/topics/${topic}/messages?m=0:2`);
  await expectValues(page, ['later']);
  await page.getByText('This offset has no readable record', { exact: true }).waitFor();

  await page.goto(`${brokerUrl()}/console/partitions?q=__transaction_state`);
  await page.getByText('No partition matches the filter').waitFor();
  await button(page, 'Show healthy internal partitions').click();
  await link(page, '__transaction_state-0').waitFor();
});

test('records are deleted, a partition is reassigned, and its preferred leader is elected', async (t) => {
  const topic = await createTopic(t, 'actions', 2);
  await produce(
    topic,
    range(0, 10).map((i) => ({ value: `${i}`, partition: i % 2 })),
  );
  const partitions = async () => (await api('GET', `/ottla/v1/topics/${topic}/replicas`)).partitions;
  const starts = async () => (await partitions()).map((one) => one.log_start_offset);
  const page = await openConsole(t, `topics/${topic}/partitions`);
  await button(page, 'Delete records').click();
  await page.getByLabel('Partition', { exact: true }).selectOption('1');
  await page.getByLabel('Before offset').fill('2');
  await page.getByLabel('to confirm').fill(topic);
  await checkAppearance(page, 'delete-records');
  await submit(page, 'Delete records');
  await eventually(async () => assert.deepEqual(await starts(), [0, 2]));
  await button(page, 'Delete records').click();
  await page.getByLabel('to confirm').fill(topic);
  await submit(page, 'Delete records');
  await eventually(async () => assert.deepEqual(await starts(), [5, 5]));

  const replicas = (await partitions())[0].replicas.map((one) => one.broker_id).reverse();
  await button(page, 'Reassign').click();
  await page.locator('[name=replicas]').fill(replicas.join(', '));
  await checkAppearance(page, 'reassign');
  await submit(page, 'Reassign');
  await button(page, 'Elect leaders').click();
  await submit(page, 'Elect leaders');
  await eventually(async () => assert.equal((await partitions())[0].leader, replicas[0]));
});

test("a topic's schema is rejected with a misspelled keyword, set, and removed", async (t) => {
  const topic = await createTopic(t, 'schema');
  const page = await openConsole(t, `topics/${topic}`);
  await button(page, 'Set schema').click();
  await page.locator('[name=schema]').fill('{"type":"object","requried":["id"]}');
  await checkAppearance(page, 'set-schema');
  await button(page.getByRole('dialog'), 'Set schema').click();
  await page.getByRole('dialog').getByText("Did you mean 'required'?").first().waitFor();
  await page.locator('[name=schema]').fill('{"type":"object","required":["id"]}');
  await submit(page, 'Set schema');
  assert.equal((await api('GET', `/topics/${topic}/schema`)).type, 'object');
  await button(page, 'Remove').click();
  await submit(page, 'Remove schema');
  await assert.rejects(api('GET', `/topics/${topic}/schema`), /40413/);
});

test("a broker's page has its own version and settings, also through another broker", async (t) => {
  const page = await openConsole(t, 'brokers/102?q=node.id');
  await page.getByRole('row', { name: 'node.id' }).getByText('102').waitFor();
  await page
    .locator('dt:text-is("Version") + dd')
    .getByText(/^\d+\.\d+\.\d+/)
    .waitFor();
});
