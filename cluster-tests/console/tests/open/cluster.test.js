import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, createTopic, eventually, v3 } from '../../kit/cluster.js';

const figure = (page, label) =>
  page.locator('.stats > div', { has: page.getByText(label, { exact: true }) }).locator('dd');

test('the overview shows the health, the nodes, the traffic and new events', async (t) => {
  const page = await openConsole(t);
  await page.getByText('The cluster is healthy.').waitFor();
  assert.equal(await figure(page, 'Brokers in service').innerText(), '3 of 3');
  await page.getByRole('img', { name: /^Term \d+: controller \d+ is the leader$/ }).waitFor();
  await eventually(async () => assert.equal(await page.locator('.tiles').getByText('In service').count(), 3));

  await page.locator('#freshness').getByText('Live').waitFor();
  const topic = await createTopic(t, 'overview', 3);
  await page.getByRole('list', { name: 'Recent events' }).getByRole('link', { name: topic, exact: true }).waitFor();
  const rate = page.locator('ot-chart', { hasText: 'Records per second' }).locator('strong');
  await eventually(async () => {
    await api('POST', `/topics/${topic}/records`, [1, 2, 3]);
    assert.ok(parseFloat(await rate.innerText()) > 0);
  });
  await checkAppearance(page, 'overview');
});

test('the overview shows an unfinished recovery, and links to a broker with kept logs', async (t) => {
  const page = await openConsole(t);
  await page.route('**/ottla/v1/overview', async (route) => {
    const overview = await (await route.fetch()).json();
    await route.fulfill({ json: { ...overview, recovery_in_progress: true } });
  });
  await page.route('**/ottla/v1/brokers', async (route) => {
    const { brokers } = await (await route.fetch()).json();
    await route.fulfill({ json: { brokers: [{ ...brokers[0], kept_logs: 2 }, ...brokers.slice(1)] } });
  });
  await page.getByText('A quorum recovery is unfinished.').waitFor();
  await page.getByRole('link', { name: '2 logs are kept after a quorum recovery.' }).click();
  await page.getByText('This broker keeps 2 logs').waitFor();
});

test('the overview links to a broker with diverged replicas', async (t) => {
  const page = await openConsole(t);
  await page.route('**/ottla/v1/brokers', async (route) => {
    const { brokers } = await (await route.fetch()).json();
    const diverged = { ...brokers[0], diverged_replicas: ['orders:0'] };
    await route.fulfill({ json: { brokers: [diverged, ...brokers.slice(1)] } });
  });
  await page.getByRole('link', { name: 'has diverged replicas.' }).click();
  await page.getByText('This broker has diverged replicas: orders:0.').waitFor();
});

test('a chart follows the theme and the width, and leaves a gap for unknown values', async (t) => {
  const page = await openConsole(t, 'brokers');
  const values = Array.from({ length: 360 }, (_, step) => (step >= 120 && step < 240 ? null : 1500));
  await page.route('**/ottla/v1/stats', async (route) => {
    const stats = await (await route.fetch()).json();
    await route.fulfill({ json: { ...stats, series: { ...stats.series, records_in: values } } });
  });
  await page.reload();
  const canvas = page.locator('ot-chart canvas').first();
  const colorAt = (share) =>
    canvas.evaluate((element, share) => {
      const plot = element.parentElement.querySelector('.u-over');
      const [x, y] = [plot.offsetLeft + plot.offsetWidth * share, plot.offsetTop + plot.offsetHeight - 5];
      return element.getContext('2d').getImageData(x, y, 1, 1).data.join();
    }, share);
  await eventually(async () => assert.notEqual(await colorAt(0.2), '0,0,0,0'));
  assert.equal(await colorAt(0.5), '0,0,0,0');

  const light = await colorAt(0.2);
  await page.getByRole('button', { name: 'Switch to the dark theme' }).click();
  await eventually(async () => assert.notEqual(await colorAt(0.2), light));
  await page.setViewportSize({ width: 320, height: 700 });
  await eventually(async () => assert.ok((await canvas.boundingBox()).width < 280));

  await page.getByRole('button', { name: 'Show as a table' }).click();
  const cells = page.getByRole('region', { name: 'Traffic by time' }).locator('td:first-of-type');
  assert.deepEqual(await cells.allInnerTexts(), values.map((value) => (value ? '1,500' : '–')).reverse());
});

test("a broker's page shows its load and what a restart would interrupt", async (t) => {
  const topic = await createTopic(t, 'a-single', 1, {
    partitions_count: undefined,
    replicas_assignments: { 0: [102] },
  });
  const page = await openConsole(t, 'brokers');
  await page.getByRole('row', { name: /Broker 102 In service .* \d+% of / }).waitFor();
  await checkAppearance(page, 'brokers');

  await page.getByRole('link', { name: 'Broker 102' }).click();
  await page.getByRole('row', { name: `${topic}-0 No leader` }).waitFor();
  assert.match(await figure(page, 'Heap used').innerText(), /^[\d.,]+ [MG]iB/);
  await checkAppearance(page, 'broker');

  await page.getByRole('link', { name: 'Show partitions' }).click();
  await page.getByLabel('Filter by topic').fill(topic);
  await page.getByRole('row', { name: `${topic}-0 Healthy Leader` }).waitFor();
  await page.getByLabel('Broker', { exact: true }).selectOption('101');
  await page.getByText('No partition matches the filter').waitFor();
});

test('the partition maps are paged and filtered, and show offsets and reassignments', async (t) => {
  const topic = await createTopic(t, 'map', 52, { replication_factor: 2 });
  await api('POST', `/topics/${topic}/partitions/51/records`, [1, 2, 3, 4, 5, 6, 7]);
  const page = await openConsole(t, `partitions?q=${topic}`);
  const rows = page.locator('.partition-map tbody tr');
  await page.getByText('Page 1 of 2').waitFor();
  assert.equal(await rows.count(), 50);
  await page.getByRole('link', { name: 'Next' }).click();
  await eventually(async () => assert.equal(await rows.count(), 2));
  await checkAppearance(page, 'partitions');

  await page.getByRole('link', { name: `${topic}-51` }).click();
  await rows
    .filter({ hasText: /Leader\s*end 7/ })
    .filter({ hasText: /In sync\s*end 7/ })
    .waitFor();
  assert.equal(await rows.count(), 1);
  const rate = '/broker-configs/replica.recovery.max.bytes.per.second';
  t.after(() => v3('DELETE', rate));
  await v3('PUT', rate, { value: 0 });
  await v3('POST', `/topics/${topic}/partitions/51/reassignment`, { replicas: [101, 102, 103] });
  await page.getByText(/0 B of \d+ B copied/).waitFor();
  await page.getByText(/The copy is paused/).waitFor();
  await checkAppearance(page, 'topic-reassignment');
  await v3('DELETE', rate);
  await page
    .getByRole('list', { name: 'Changes' })
    .getByText(/Partition 51: .*ISR expanded .* to 101, 102, 103/)
    .waitFor();
  await checkAppearance(page, 'topic-partitions');
});

test('the balancing page shows the plan with its reasons, and executes it', async (t) => {
  const page = await openConsole(t, 'partitions');
  await page.getByRole('link', { name: 'Balancing' }).click();
  await page.getByRole('row', { name: /Broker 102 .* In service/ }).waitFor();

  const move = { topic_name: 'a', partition_id: 0, replicas: [101], target_replicas: [102], bytes: 2048 };
  const plan = { ...(await v3('GET', '/balance')), is_running: false, total_moves: 1, total_bytes: 2048 };
  plan.moves = [{ ...move, reason: 'RACK', message: 'Restores the racks.' }];
  await page.route('**/v3/clusters/*/balance', (route) => {
    plan.is_running ||= route.request().method() === 'POST';
    return route.fulfill({ json: plan });
  });
  await page.reload();
  await page.getByRole('row', { name: /a-0 101 102 2(\.0)? KiB Restores the racks/ }).waitFor();
  await checkAppearance(page, 'balance');
  await page.getByRole('button', { name: 'Execute the plan' }).click();
  await page.getByRole('button', { name: 'Execute', exact: true }).click();
  await page.getByText('A requested run is in progress').waitFor();
});

test('the controller pages show the leader and the metadata log', async (t) => {
  const topic = await createTopic(t, 'logged');
  const { leader_id, term } = await api('GET', '/ottla/v1/quorum');
  const page = await openConsole(t, 'quorum');
  await page.getByRole('img', { name: `Term ${term}: controller ${leader_id} is the leader` }).waitFor();
  await page.getByRole('row', { name: `Controller ${leader_id} Leader ${term}` }).waitFor();
  await checkAppearance(page, 'quorum');

  await page.getByRole('link', { name: 'Metadata log' }).click();
  await page.getByRole('link', { name: topic, exact: true }).first().waitFor();
  await v3('DELETE', `/topics/${topic}`);
  await page.getByRole('row', { name: new RegExp(`RemoveTopic.*${topic}`) }).waitFor();
  await checkAppearance(page, 'metadata-log');

  await page.getByLabel('First index').fill('1');
  await page.keyboard.press('Enter');
  await page.getByRole('rowheader', { name: '1', exact: true }).waitFor();
  assert.ok(page.url().endsWith('quorum/log?from=1'));
});
