// The pages about groups, queues and subscriptions show only the controls that the user's ACLs allow.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, brokerUrl, createTopic, eventually, PASSWORD, uniqueName, v3 } from '../../kit/cluster.js';

const WRITE_CONTROLS = /^(Create|Delete|Edit|Reset|Seek|Redrive|Pause|Resume|Rotate)/;

test('the controls for groups, queues and subscriptions follow the permissions', async (t) => {
  const user = uniqueName('viewer');
  const [topic, dead] = await Promise.all([createTopic(t, user), createTopic(t, user)]);
  const [group, queue, subscription] = ['group', 'queue', 'hook'].map((kind) => `${user}-${kind}`);
  const offsets = [{ topic_name: topic, partition_id: 0, offset: 0 }];
  await eventually(() => v3('PUT', `/consumer-groups/${group}/offsets`, { offsets }));
  await api('PUT', `/queues/${queue}`, { topic, dead_letter_topic: dead });
  const receiver = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
  t.after(() => receiver.close());
  await once(receiver, 'listening');
  await api('PUT', `/subscriptions/${subscription}`, {
    topic,
    url: `http://127.0.0.1:${receiver.address().port}/hook`,
  });
  await v3('POST', '/users', { user_name: user, password: PASSWORD });
  t.after(async () => {
    await v3('DELETE', `/acls?principal=User:${user}&resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY`);
    await v3('DELETE', `/users/${user}`);
    await v3('DELETE', `/consumer-groups/${group}`).catch(() => {});
  });

  /** Grants an operation on the groups and topics of this test, and waits until the broker applies it. */
  async function allow(operation, isApplied) {
    for (const resource_type of ['GROUP', 'TOPIC']) {
      const resource = { resource_type, resource_name: user, pattern_type: 'PREFIXED' };
      await v3('POST', '/acls', { ...resource, principal: `User:${user}`, host: '*', operation, permission: 'ALLOW' });
    }
    await eventually(isApplied);
  }
  const asUser = { Authorization: `Basic ${btoa(`${user}:${PASSWORD}`)}` };
  await allow('DESCRIBE', () => api('GET', `/topics/${topic}/partitions`, undefined, asUser));

  const page = await openConsole(t, 'groups', { user });
  await page.getByRole('link', { name: group }).waitFor();

  /** Returns the write controls of a page, after it has rendered all its responses. */
  async function controls(path, lastToLoad) {
    const permissions = path.endsWith('s') ? null : page.waitForResponse(/\/me\?.*topic=/);
    await page.goto(`${brokerUrl()}/console/${path}`);
    await (await permissions)?.finished();
    await page.locator('main').getByText(lastToLoad).first().waitFor();
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    return (await page.locator('main').getByRole('button', { name: WRITE_CONTROLS }).allInnerTexts()).map((text) =>
      text.trim(),
    );
  }
  const allControls = async () => ({
    group: await controls(`group?id=${group}`, 'Committed offset'),
    queues: await controls('queues', queue),
    subscriptions: await controls('subscriptions', subscription),
    subscription: await controls(`subscriptions/${subscription}`, 'First unsettled'),
    queue: await controls(`queues/${queue}`, 'First unsettled'),
  });

  assert.deepEqual(await allControls(), { group: [], queues: [], subscriptions: [], subscription: [], queue: [] });
  await page.locator('.card', { hasText: 'Dead letters' }).getByText(/READ/i).waitFor();
  await checkAppearance(page, 'queue-read-only');

  await allow('READ', async () =>
    assert.ok((await api('GET', `/ottla/v1/me?topic=${topic}`, undefined, asUser)).may.read),
  );
  assert.deepEqual(await allControls(), {
    group: ['Reset offsets', 'Reset'],
    queues: ['Create queue'],
    subscriptions: [],
    subscription: ['Pause', 'Seek'],
    queue: ['Pause', 'Edit settings', 'Seek', 'Redrive'],
  });
});
