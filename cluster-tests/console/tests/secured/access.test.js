// Sessions, users, API keys, quotas, ACLs, and what a user without permissions sees.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { checkAppearance, openConsole, signIn } from '../../kit/browser.js';
import { api, brokerUrl, createTopic, eventually, nodes, PASSWORD, uniqueName, v3 } from '../../kit/cluster.js';
import { button, link, submit } from '../../kit/controls.js';

const ANY_ACL = 'resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY';

/** Returns a user name. The user and the user's ACLs are deleted when the test ends. */
function newUserName(t, prefix) {
  const name = uniqueName(prefix);
  t.after(() =>
    Promise.allSettled([v3('DELETE', `/users/${name}`), v3('DELETE', `/acls?${ANY_ACL}&principal=User:${name}`)]),
  );
  return name;
}

async function statusWith(user, password) {
  const headers = { Authorization: `Basic ${btoa(`${user}:${password}`)}` };
  return (await fetch(`${brokerUrl()}/topics`, { headers })).status;
}

/** Posts from the page's own origin with its cookies, and returns the status. */
function postFrom(page, path, body, withCsrfHeader) {
  return page.evaluate(
    async ([path, body, withCsrfHeader]) => {
      const csrf = withCsrfHeader ? { 'X-Ottla-Csrf': /ottla_csrf=([^;]+)/.exec(document.cookie)[1] } : {};
      const headers = { 'Content-Type': 'application/json', ...csrf };
      return (await fetch(path, { method: 'POST', headers, body: JSON.stringify(body) })).status;
    },
    [path, body, withCsrfHeader],
  );
}

async function endOffset(topic) {
  return (await api('GET', `/topics/${topic}/partitions/0/offsets`)).end_offset;
}

test('a user signs in with the right password only, and signs out', async (t) => {
  const page = await openConsole(t, 'api');
  await page.getByLabel('User name').fill('admin');
  await page.getByLabel('Password', { exact: true }).fill('not the right password');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog').getByRole('alert').waitFor();
  await checkAppearance(page, 'sign-in');
  await signIn(page, 'admin');
  await page.getByRole('heading', { name: 'API', exact: true }).waitFor();
  await page.reload();
  await page.getByText('-u admin').first().waitFor();
  await checkAppearance(page, 'api');
  const stored = await page.evaluate(() => JSON.stringify([document.cookie, localStorage, sessionStorage]));
  assert.doesNotMatch(stored, /ottla_session|password/);

  // After these failures the page needs no sign-in dialog, as in a cluster that allows anonymous users.
  await page.route(/\/ottla\/v1\/login$/, (route) => route.abort(), { times: 1 });
  await button(page, 'Sign out').click();
  await page.getByText('you may still be signed in').waitFor();
  const withoutQuorum = { status: 503, json: { message: 'No controller responds.' } };
  await page.route(/\/ottla\/v1\/login$/, (route) => route.fulfill(withoutQuorum), { times: 1 });
  await button(page, 'Sign out').click();
  await page.getByText('Signing out failed. No controller responds.').waitFor();

  await button(page, 'Sign out').click();
  await page.getByRole('heading', { name: 'Sign in to Ottla' }).waitFor();
  assert.equal((await page.request.get(`${brokerUrl()}/topics`)).status(), 401);
});

test('an administrator manages a user with an API key and quotas, and never sees a password', async (t) => {
  const name = newUserName(t, 'alice');
  const [first, second] = [`it's a "first" pass\\word`, 'the second password'];
  const page = await openConsole(t, 'users', { user: 'admin' });
  const dialog = page.getByRole('dialog');
  await button(page, 'Create user').click();
  await dialog.getByLabel('User name').fill(name);
  await dialog.getByLabel('Password').fill('too short');
  await page.keyboard.press('Enter');
  await dialog.getByRole('alert').getByText('12 to 256 characters').waitFor();
  await dialog.getByLabel('Password').fill(first);
  assert.match(await dialog.locator('pre').textContent(), /"password":"…"}'$/);
  await checkAppearance(page, 'user-create');
  await submit(page, 'Create user');
  assert.equal(await statusWith(name, first), 200);
  await button(page, `Set password: ${name}`).click();
  await dialog.getByLabel('Password').fill(second);
  assert.match(await dialog.locator('pre').textContent(), /"password":"…"}'$/);
  await submit(page, 'Set password');
  await checkAppearance(page, 'users');

  await link(page, 'API keys').click();
  await button(page, 'Create API key').click();
  await dialog.getByLabel(/^User/).fill(name);
  await dialog.getByLabel('Description').fill('<script>alert(1)</script>');
  await submit(page, 'Create API key');
  await button(page, 'Copy secret').waitFor();
  const [id, secret] = await page.locator('.facts code').allTextContents();
  assert.equal(await statusWith(id, secret), 200);
  await page.getByRole('row', { name: `${id} ${name} <script>alert(1)</script>` }).waitFor();
  await checkAppearance(page, 'api-keys');

  await link(page, 'Quotas').click();
  await button(page, 'Set quotas').click();
  await dialog.getByLabel(/^User/).fill(name);
  await dialog.getByLabel('Produce rate').fill('a lot');
  await dialog.getByText('Produce rate must be a number.').waitFor();
  await dialog.getByLabel('Produce rate').fill('10MiB');
  await submit(page, 'Save quotas');
  await button(page, 'Hide the secret').click();
  await page.getByRole('row', { name: `${name} 10 MiB/s Not set Not set` }).waitFor();
  await checkAppearance(page, 'quotas');
  await button(page, `Edit: ${name}`).click();
  await dialog.getByLabel('Produce rate').fill('');
  await submit(page, 'Save quotas');
  await button(page, `Edit: ${name}`).waitFor({ state: 'detached' });

  await link(page, 'API').click();
  await page.getByText(`/users/${name}/password`).waitFor();
  const shown = await page.locator('body').textContent();
  assert.ok(!shown.includes('"first') && !shown.includes(second) && !shown.includes(secret));

  await link(page, 'Users').click();
  await button(page, `Disable: ${name}`).click();
  await submit(page, 'Disable user');
  assert.equal(await statusWith(id, secret), 401);
  await button(page, `Enable: ${name}`).click();
  await submit(page, 'Enable user');
  assert.equal(await statusWith(name, second), 200);
  await link(page, 'API keys').click();
  await button(page, `Delete: ${id}`).click();
  await dialog.getByLabel('to confirm').fill(id);
  await submit(page, 'Delete API key');
  assert.equal(await statusWith(id, secret), 401);
  await page.goBack();
  await button(page, `Delete: ${name}`).click();
  await dialog.getByLabel('to confirm').fill(name);
  await submit(page, 'Delete user');
  await button(page, `Delete: ${name}`).waitFor({ state: 'detached' });
});

test('ACLs are created with a preview of their topics, and deleted with a list of the matches', async (t) => {
  const principal = `User:${newUserName(t, 'billing')}`;
  const prefix = uniqueName('pay');
  const topics = [await createTopic(t, `${prefix}-eu`), await createTopic(t, `${prefix}-us`)];
  const operations = async () =>
    (await v3('GET', `/acls?principal=${principal}`)).data.map((acl) => acl.operation).sort();
  const page = await openConsole(t, `acls?principal=${principal}`, { user: 'admin' });
  const dialog = page.getByRole('dialog');
  await button(page, 'Create ACLs').click();
  await dialog.getByLabel('Resource name').fill(`${prefix}-*`);
  await dialog.getByText('Matches no existing topic.').waitFor();
  for (const operation of ['READ', 'WRITE', 'DESCRIBE_CONFIGS']) {
    await dialog.getByLabel(operation, { exact: true }).check();
  }
  await button(dialog, 'Create ACLs').click();
  await dialog.getByRole('alert').getByText('is not a wildcard').waitFor();
  assert.equal(await dialog.getByLabel('Resource name').getAttribute('aria-invalid'), 'true');
  await dialog.getByLabel('Resource name').fill(`${prefix}-`);
  await dialog.getByLabel(/^Match/).selectOption('Prefix');
  await dialog.getByText(`Matches 2 topics: ${topics.join(', ')}`).waitFor();
  await checkAppearance(page, 'acl-create');
  await submit(page, 'Create ACLs');
  assert.deepEqual(await operations(), ['DESCRIBE_CONFIGS', 'READ', 'WRITE']);

  const rows = page.getByRole('main').getByRole('row', { name: principal });
  await page.getByLabel('Filter by resource').fill('another-topic');
  await eventually(async () => assert.equal(await rows.count(), 0));
  await page.getByLabel('Filter by resource').fill(topics[0]);
  await eventually(async () => assert.equal(await rows.count(), 3));
  await checkAppearance(page, 'acls');

  await rows.getByRole('button', { name: /^Delete.*WRITE/ }).click();
  await dialog.getByText('This deletes 1 ACL.').waitFor();
  await dialog.getByLabel('to confirm').fill('delete');
  await submit(page, 'Delete');
  assert.deepEqual(await operations(), ['DESCRIBE_CONFIGS', 'READ']);

  await button(page, 'Delete several').click();
  await dialog.getByLabel('Principal').fill('');
  await dialog.getByLabel('Resource name').fill('');
  await dialog.getByText('Enter a principal or a resource name.').waitFor();
  await dialog.getByLabel('Principal').fill(principal);
  await dialog.getByText('This deletes 2 ACLs.').waitFor();
  assert.equal(await dialog.getByRole('row', { name: principal }).count(), 2);
  await checkAppearance(page, 'acl-delete');
  await dialog.getByLabel('to confirm').fill('delete');
  await submit(page, 'Delete');
  assert.deepEqual(await operations(), []);
});

test('a read-only user sees no write control on any page, and the broker rejects a write', async (t) => {
  const user = newUserName(t, 'viewer');
  const topic = await createTopic(t, 'audit', 1, { configs: [{ name: 'retention.ms', value: '3600000' }] });
  const [group, queue] = [uniqueName('audit'), uniqueName('audit')];
  const acl = (resource_type, resource_name, operation) => ({
    ...{ resource_type, resource_name, operation },
    ...{ pattern_type: 'LITERAL', principal: `User:${user}`, host: '*', permission: 'ALLOW' },
  });
  await v3('POST', '/users', { user_name: user, password: PASSWORD });
  await v3('POST', '/api-keys', { user_name: user });
  await v3('POST', '/acls:batch', {
    data: [
      acl('TOPIC', '*', 'READ'),
      acl('TOPIC', '*', 'DESCRIBE_CONFIGS'),
      acl('GROUP', '*', 'DESCRIBE'),
      acl('CLUSTER', 'kafka-cluster', 'DESCRIBE'),
    ],
  });
  await api('POST', `/topics/${topic}`, { records: [{ value: 'signed' }] });
  await api('PUT', `/consumers/${group}/offsets`, { offsets: [{ topic, partition: 0, offset: 0 }] });
  await api('PUT', `/queues/${queue}`, { topic });
  const { id } = await api('POST', `/subjects/${topic}-value/versions`, { schema: '"string"' });
  t.after(() => Promise.allSettled([api('DELETE', `/queues/${queue}`), v3('DELETE', `/consumer-groups/${group}`)]));

  const page = await openConsole(t, 'api', { user });
  await page.getByRole('heading', { name: 'API', exact: true }).waitFor();
  const loading = new Set();
  page.on('request', (request) => /\/(events|search)\b/.test(request.url()) || loading.add(request));
  page.on('requestfinished', (request) => loading.delete(request));
  page.on('requestfailed', (request) => loading.delete(request));
  const patterns = await page.evaluate(async () => {
    const main = document.querySelector('script[type=module]').src;
    return Object.keys((await import(new URL('routes.js', main))).routes);
  });
  const broker = nodes().find((node) => node.clientUrl).id;
  const values = { topic, name: queue, partition: 0, offset: 0, broker, id };
  const queries = { group: `?id=${group}`, subject: `?name=${topic}-value` };
  const paths = patterns.map((pattern) => pattern.replace(/:(\w+)/g, (_, name) => values[name]));
  const writing =
    /^(create|reassign|abort|remove|new|add|delete|edit|set|reset|clone|produce|send|redrive|seek|replay|purge|pause|resume|rotate|enable|disable|elect|save)\b/i;
  const found = [];
  for (const path of [...paths, 'users?view=api-keys', 'users?view=quotas']) {
    await page.goto(`${brokerUrl()}/console/${path}${queries[path] ?? ''}`);
    const shown = page.waitForFunction(() => document.querySelector('h1') && !document.querySelector('.skeleton'));
    await assert.doesNotReject(shown, path);
    await eventually(() => assert.equal(loading.size, 0, path));
    assert.doesNotMatch(await page.locator('h1').textContent(), /^Cannot|not found/, path);
    const controls = await page.locator('main :is(button, a.button, .tabs a):not([data-pause])').allInnerTexts();
    found.push(...controls.filter((text) => writing.test(text.trim())).map((text) => `${path}: ${text}`));
  }
  assert.deepEqual(found, []);

  assert.equal(await postFrom(page, `/topics/${topic}`, { records: [{ value: 'forged' }] }, true), 403);
  assert.equal(await postFrom(page, '/admin/topics', { topic_name: `${topic}-2` }, true), 403);
  assert.equal(await endOffset(topic), 1);

  await v3('DELETE', `/acls?${ANY_ACL}&principal=User:${user}`);
  await page.goto(`${brokerUrl()}/console/topics/${topic}`);
  await page.locator('main > * > .callout.neutral').waitFor();
  await checkAppearance(page, 'topic-forbidden');
});

test('a form survives the end of its session', async (t) => {
  const topic = uniqueName('resumed');
  t.after(() => v3('DELETE', `/topics/${topic}`));
  const page = await openConsole(t, 'topics', { user: 'admin' });
  await button(page, 'Create topic').click();
  await page.getByLabel(/^Name/).fill(topic);
  await page.getByLabel('Partitions').fill('2');
  await page.context().clearCookies();
  // The page's next poll is rejected.
  await page.getByText('Your session has ended').waitFor();
  await signIn(page, 'admin');
  await submit(page, 'Create topic');
  assert.equal((await v3('GET', `/topics/${topic}`)).partitions_count, 2);
});

test('a session cookie does not authorize a forged request', async (t) => {
  const topic = await createTopic(t, 'guarded');
  const target = `${brokerUrl()}/topics/${topic}/records`;
  const page = await openConsole(t, 'api', { user: 'admin' });
  assert.equal(await postFrom(page, target, 'no header', false), 403);

  const cookies = await page.context().cookies();
  const csrf = cookies.find((cookie) => cookie.name === 'ottla_csrf').value;
  const headers = { 'X-Ottla-Csrf': csrf, Origin: 'http://other.example', 'Sec-Fetch-Site': 'cross-site' };
  assert.equal((await page.request.post(target, { headers, data: 'wrong origin' })).status(), 403);

  // Another port is another origin of the same site, so the browser attaches the cookies despite SameSite=Strict.
  const form = `<form method="post" enctype="text/plain" action="${target}"><button name="a">Send</button></form>`;
  const site = createServer((_, response) => response.writeHead(200, { 'Content-Type': 'text/html' }).end(form));
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const profile = await page
    .context()
    .browser()
    .newContext({ storageState: { cookies, origins: [] } });
  t.after(() => profile.close().then(() => site.close()));
  const foreign = await profile.newPage();
  await foreign.goto(`http://127.0.0.1:${site.address().port}/`);
  const [response] = await Promise.all([foreign.waitForResponse(target), button(foreign, 'Send').click()]);
  assert.ok(await response.request().headerValue('cookie'));
  assert.equal(response.status(), 403);

  assert.equal(await endOffset(topic), 0);
  assert.equal(await postFrom(page, target, 'genuine', true), 200);
});
