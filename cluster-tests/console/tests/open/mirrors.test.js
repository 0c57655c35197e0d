// The pages about mirrors. The cluster has no source, so the browser supplies the responses that describe mirrors.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { brokerUrl, createTopic, eventually } from '../../kit/cluster.js';
import { button, link, submit } from '../../kit/controls.js';

const MARKUP = '<img src=x onerror=alert(1)>';

function topicOf(topic, state, more = {}) {
  const unknown = { reason: null, lag: null, lag_ms: null, stranded_offsets: null };
  return { topic, state, ...unknown, may_lack_tombstones: false, warnings: [], ...more };
}

function mirrorOf(topics, more = {}) {
  return {
    name: 'standby',
    source: 'east',
    topics: ['*'],
    exclude_topics: ['tmp.*'],
    groups: ['*'],
    exclude_groups: [],
    source_cluster_id: 'MkU3OEVBNTcwNTJENDM2Qk',
    state: 'active',
    error: null,
    skipped_groups: [],
    uncopied: [],
    mirror_topics: topics,
    ...more,
  };
}

/** Opens a page whose requests for the list of mirrors get the current result of `respond`. */
async function openWith(t, path, respond) {
  const page = await openConsole(t, 'api');
  await page.route(`${brokerUrl()}/mirrors`, (route) => route.fulfill(respond()));
  await page.goto(`${brokerUrl()}/console/${path}`);
  return page;
}

/** Waits until a table has these rows, each as the texts of its cells. */
function hasRows(page, caption, expected) {
  const rows = page.getByRole('region', { name: caption, exact: true }).locator('tbody tr');
  const texts = (all) => all.map((row) => [...row.cells].map((cell) => cell.innerText.trim()));
  return eventually(async () => assert.deepEqual(await rows.evaluateAll(texts), expected));
}

test('a cluster without mirrors explains how to create one', async (t) => {
  const page = await openConsole(t, 'api');
  await link(page, 'Mirrors').click();
  await page.getByText('No mirrors yet').waitFor();
  assert.match(await page.locator('.command').innerText(), /PUT.*\/mirrors\/migration/s);
  await checkAppearance(page, 'mirrors-empty');
});

test("the list shows problems first and the broker's texts as text, and refreshes itself", async (t) => {
  const orders = topicOf('orders', 'mirroring', { lag: 1200, lag_ms: 90_000 });
  const topics = [
    orders,
    topicOf('audit', 'promoted', { stranded_offsets: 0 }),
    topicOf('payments', 'failed', { reason: 'diverged' }),
    topicOf('prices', 'mirroring', { lag: 0, lag_ms: 0, may_lack_tombstones: true, warnings: [MARKUP] }),
    topicOf('stock', 'promoted', { stranded_offsets: 7 }),
    topicOf('users', 'conflict'),
  ];
  const skipped_groups = [{ group: `billing ${MARKUP}`, reason: `It has members. ${MARKUP}` }];
  const uncopied = [{ kind: 'topic', name: 'ordres', message: `The source has no such topic. ${MARKUP}` }];
  const mirror = mirrorOf(topics, { error: `Access denied. ${MARKUP}`, skipped_groups, uncopied });
  const page = await openWith(t, 'mirrors', () => ({ json: { mirrors: [mirror] } }));

  await page.getByText(mirror.error).waitFor();
  await page.getByText('*, except tmp.*').waitFor();
  await hasRows(page, 'Skipped groups of standby', skipped_groups.map(Object.values));
  await hasRows(page, 'Not copied by standby', [['ordres', uncopied[0].message]]);
  const tombstones = 'Tombstones may be missing, so the topic may still have deleted keys.';
  await hasRows(page, 'Topics of the mirrors', [
    ['payments', 'standby', 'Failed', '–', '–', '–', "The topic's records differ from those in the source."],
    ['prices', 'standby', 'Mirroring', '0', '0 ms', '–', `${tombstones}\n${MARKUP}`],
    ['stock', 'standby', 'Promoted', '–', '–', '7', 'The source has 7 offsets that the mirror did not copy.'],
    [
      'users',
      'standby',
      'Conflict',
      '–',
      '–',
      '–',
      'A local topic already has this name, so the mirror copies nothing.',
    ],
    ['audit', 'standby', 'Promoted', '–', '–', '0', ''],
    ['orders', 'standby', 'Mirroring', '1,200', '1.5 min', '–', ''],
  ]);
  await checkAppearance(page, 'mirrors');

  await page.getByLabel('Filter by topic').fill('ord');
  Object.assign(orders, { lag: 3, lag_ms: 40 });
  await hasRows(page, 'Topics of the mirrors', [['orders', 'standby', 'Mirroring', '3', '40 ms', '–', '']]);
});

test("a topic's page lists its partitions, those with an error first", async (t) => {
  const orders = topicOf('orders', 'mirroring', { warnings: [`Rejected a setting. ${MARKUP}`] });
  const partitions = [
    { partition: 0, end_offset: 5e9, source_end_offset: 5e9 + 2, lag: 2, promoted_offset: null, error: null },
    { partition: 1, end_offset: null, source_end_offset: null, lag: null, promoted_offset: null, error: MARKUP },
  ];
  const page = await openWith(t, 'mirrors', () => ({ json: { mirrors: [mirrorOf([orders])] } }));
  await page.route(`${brokerUrl()}/mirrors/standby/topics/orders`, (route) =>
    route.fulfill({ json: { ...orders, partitions } }),
  );

  await link(page, 'orders').click();
  await hasRows(page, 'Partitions', [
    ['1', '–', '–', '–', '–', MARKUP],
    ['0', '5,000,000,000', '5,000,000,002', '2', '–', ''],
  ]);
  await page.getByText(orders.warnings[0]).waitFor();
  await checkAppearance(page, 'mirror-topic');
});

test('a mirror is paused and resumed with requests that have no body', async (t) => {
  const mirror = mirrorOf([]);
  const page = await openWith(t, 'mirrors', () => ({ json: { mirrors: [mirror] } }));
  const requests = [];
  await page.route(`${brokerUrl()}/mirrors/standby/*`, (route) => {
    const action = route.request().url().split('/').at(-1);
    requests.push([route.request().method(), action, route.request().postData()]);
    mirror.state = action === 'pause' ? 'paused' : 'active';
    return route.fulfill({ json: mirror });
  });

  await button(page, 'Pause standby').click();
  await submit(page, 'Pause');
  await page.getByText('Paused', { exact: true }).waitFor();
  await button(page, 'Resume standby').click();
  await submit(page, 'Resume');
  await page.getByText('Active', { exact: true }).waitFor();
  assert.deepEqual(requests, [
    ['POST', 'pause', null],
    ['POST', 'resume', null],
  ]);
});

test('a mirror topic is marked, and its produce form is disabled until the promotion', async (t) => {
  const name = await createTopic(t, 'mirrored');
  const topic = topicOf(name, 'mirroring');
  const page = await openWith(t, `topics?q=${name}`, () => ({ json: { mirrors: [mirrorOf([topic])] } }));

  await page.getByRole('rowheader', { name: `${name} Mirror`, exact: true }).waitFor();
  await link(page, name).click();
  await link(page.locator('.page-head'), 'standby').waitFor();
  await link(page, 'Produce').click();
  await page.getByText('This topic is read-only').waitFor();
  assert.ok(await button(page, 'Produce').isDisabled());
  await checkAppearance(page, 'produce-mirrored');

  topic.state = 'failed';
  await page.getByText('Mirror failed', { exact: true }).waitFor();
  await page.getByText('ottla mirrors failover').waitFor();
  topic.state = 'promoted';
  await page.getByText('This topic is read-only').waitFor({ state: 'detached' });
  assert.ok(await button(page, 'Produce').isEnabled());
  assert.equal(await page.locator('.page-head .badge').count(), 0);
});

for (const status of [403, 404]) {
  test(`status ${status} for the mirrors removes a topic's mark, and shows no error`, async (t) => {
    const name = await createTopic(t, 'unmarked');
    let response = { json: { mirrors: [mirrorOf([topicOf(name, 'mirroring')])] } };
    const page = await openWith(t, `topics/${name}/produce`, () => response);
    await page.getByText('This topic is read-only').waitFor();

    response = { status, json: { error_code: status, message: 'Rejected.' } };
    await page.getByText('This topic is read-only').waitFor({ state: 'detached' });
    assert.ok(await button(page, 'Produce').isEnabled());
    assert.equal(await page.locator('main .callout, .page-head .badge').count(), 0);
  });
}
