// One sequence of failures, because starting a node takes seconds: each step leaves its nodes down for the next step.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, createTopic, eventually, kill } from '../../kit/cluster.js';

const RECOVERY_MS = 90_000;

/** Opens a page, and waits until it has its event stream. */
async function openLive(t, path) {
  const page = await openConsole(t, path);
  await page.locator('#freshness').getByText('Live').waitFor();
  return page;
}

/** Leaves the page's requests for a snapshot without a response. Returns a function that lets them continue. */
async function holdSnapshots(page) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(/\/(replicas|partitions\?.*|brokers)$/, (route) => released.then(() => route.continue()));
  return release;
}

/** Records each text of an element in the page's global `seen`, with its time. */
function record(page, selector) {
  return page.locator(selector).evaluate((element, selector) => {
    const texts = ((window.seen ??= {})[selector] = []);
    const observer = new MutationObserver(() => texts.push({ at: Date.now(), text: element.textContent }));
    observer.observe(element, { subtree: true, childList: true, characterData: true });
  }, selector);
}

async function recorded(page, selector, pattern) {
  return (await page.evaluate((selector) => window.seen[selector], selector)).filter(({ text }) => pattern.test(text));
}

test('the console follows failures and the recovery without a reload', async (outer) => {
  const topic = await createTopic(outer, 'failover', 1, {
    partitions_count: undefined,
    replicas_assignments: { 0: [103, 102, 101] },
  });
  await api('POST', `/topics/${topic}/records`, [1, 2, 3]);
  const map = await openLive(outer, `topics/${topic}/partitions`);
  const changes = map.getByRole('list', { name: 'Changes' }).getByRole('listitem');
  const replicas = (page) => page.locator('.replica > span').allInnerTexts();
  const restarts = [];

  await outer.test('the maps show a new partition leader from the event stream, and announce it once', async (t) => {
    const clusterMap = await openLive(t, `partitions?q=${topic}`);
    const releases = [];
    for (const page of [map, clusterMap]) {
      await eventually(async () => assert.deepEqual(await replicas(page), ['In sync', 'In sync', 'Leader']));
      releases.push(await holdSnapshots(page));
    }
    await record(map, '.partition-map td:nth-of-type(3)');
    await record(map, '#announcements');

    restarts.push(await kill(outer, 103));
    const killedAt = Date.now();
    for (const page of [map, clusterMap]) {
      await eventually(async () => assert.deepEqual(await replicas(page), ['In sync', 'Leader', 'Offline']));
    }
    const [shown] = await recorded(map, '.partition-map td:nth-of-type(3)', /Leader/);
    t.diagnostic(`The map showed the new leader ${shown.at - killedAt} ms after the kill.`);
    await changes.filter({ hasText: /\d\d:\d\d:\d\d.*ISR shrank from 101, 102, 103 to 101, 102/ }).waitFor();

    releases.forEach((release) => release());
    await map.locator('.replica.silent').getByText('no response').waitFor();
    await checkAppearance(map, 'topic-partitions-failover');
    assert.equal((await recorded(map, '#announcements', /leader changed from broker 103 to 102/)).length, 1);
    assert.equal(await changes.count(), 1);
  });

  await outer.test('an overview that is opened later shows the fencing and the new leaders', async (t) => {
    const events = (await openConsole(t)).getByRole('list', { name: 'Recent events' });
    await events.getByText('Broker 103 was fenced').first().waitFor();
    await events
      .getByText(/The leader or ISR of|has leader 102/)
      .first()
      .waitFor();
  });

  const page = await openLive(outer, 'quorum');
  const ring = (name) => page.getByRole('img', { name }).waitFor();
  const before = await api('GET', '/ottla/v1/quorum');
  let after;

  await outer.test('the ring shows the next term and its leader, and the history replays', async (t) => {
    const oldRing = `Term ${before.term}: controller ${before.leader_id} is the leader`;
    await ring(oldRing);
    await record(page, '#announcements');
    restarts.unshift(await kill(outer, before.leader_id));
    const killedAt = Date.now();
    await page.locator('#announcements').getByText('is the leader in term').waitFor();
    const [shown] = await recorded(page, '#announcements', /is the leader in term/);
    t.diagnostic(`The page showed the new controller leader ${shown.at - killedAt} ms after the kill.`);

    after = await eventually(async () => {
      const quorum = await api('GET', '/ottla/v1/quorum');
      assert.ok(quorum.term > before.term && quorum.leader_id !== null);
      return quorum;
    });
    await ring(`Term ${after.term}: controller ${after.leader_id} is the leader`);
    await page.getByRole('row', { name: `Controller ${before.leader_id} No response` }).waitFor();

    await page.getByRole('button', { name: 'Replay' }).click();
    await ring(oldRing);
    await page.getByRole('heading', { name: 'Quorum', exact: true }).waitFor();
    await ring(`Term ${after.term}: controller ${after.leader_id} is the leader`);
  });

  await outer.test('without a majority, the page reports that there is no leader', async () => {
    restarts.unshift(await kill(outer, after.leader_id));
    await page.getByRole('alert').getByText('This broker cannot see a controller leader.').waitFor();
    await ring(/no leader$/);
    await checkAppearance(page, 'quorum-no-leader');
  });

  await outer.test('with one broker left, the pages show unknown values as unknown', async () => {
    restarts.push(await kill(outer, 102));
    await page.getByRole('link', { name: 'Brokers', exact: true }).click();
    await page.getByRole('row', { name: /Broker 101 .* \d+% of / }).waitFor();
    await page.getByRole('row', { name: /Broker 102 No response .* – –$/ }).waitFor();
    await page.getByRole('row', { name: /Broker 103 Fenced .* – –$/ }).waitFor();

    await page.getByRole('link', { name: 'Overview' }).click();
    await page.getByRole('link', { name: 'This broker cannot see a controller leader.' }).waitFor();
    await page.getByText(/No response from brokers? 102/).waitFor();
    await page.getByRole('list', { name: 'Recent events' }).getByText(`leads term ${after.term}`).waitFor();
    await checkAppearance(page, 'overview-failures');
  });

  await outer.test('the trace shows when the ISR expands, and the overview recovers', async () => {
    for (const restart of restarts) {
      await restart();
    }
    const expanded = changes.filter({ hasText: /\d\d:\d\d:\d\d.*ISR expanded from .* to 101, 102, 103/ });
    await expanded.first().waitFor({ timeout: RECOVERY_MS });
    await page.getByText('The cluster is healthy.').waitFor({ timeout: RECOVERY_MS });
  });
});
