// The schema registry: subjects, versions, their comparison, and the compatibility test.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, eventually, uniqueName } from '../../kit/cluster.js';

const link = (scope, name) => scope.getByRole('link', { name, exact: true });
const heading = (page, name) => page.getByRole('heading', { name, exact: true });
const order = (...fields) => JSON.stringify({ type: 'record', name: 'Order', fields });
const ID = { name: 'id', type: 'long' };
const NOTE = { name: 'note', type: 'string', doc: '<img src=x onerror=alert(1)>', default: '' };

function register(subject, body) {
  return api('POST', `/subjects/${encodeURIComponent(subject)}/versions`, body);
}

function hasTexts(locator, expected) {
  return eventually(async () =>
    assert.deepEqual(
      (await locator.allTextContents()).map((text) => text.replace(/\s+/g, ' ').trim()),
      expected,
    ),
  );
}

test('a subject with a slash and markup is listed, and its versions are shown and compared', async (t) => {
  const subject = `shop/<b>${uniqueName('order')}`;
  await register(subject, { schema: order(ID) });
  const { id } = await register(subject, { schema: order({ ...ID, type: 'double' }, NOTE) });

  const page = await openConsole(t);
  await link(page, 'Schemas').click();
  await page.getByLabel('Filter subjects').fill(subject.toUpperCase());
  await hasTexts(page.locator('tbody :is(th, td)'), [subject, 'Avro', '2', String(id)]);
  await checkAppearance(page, 'schemas');

  await link(page, subject).click();
  await heading(page, subject).waitFor();
  await heading(page, 'Version 2').waitFor();
  await page.getByText('Compatibility: BACKWARD').waitFor();
  assert.ok((await page.locator('.schema pre').textContent()).includes(NOTE.doc));
  assert.equal(await link(page.locator('#sections'), 'Schemas').getAttribute('aria-current'), 'page');
  await checkAppearance(page, 'schemas-version');

  await link(page, 'Compare').click();
  await heading(page, 'Changes from version 1 to version 2').waitFor();
  await hasTexts(page.locator('.diff del'), ['- "type": "long"']);
  await page.locator('.diff ins', { hasText: NOTE.doc }).waitFor();
  await page.getByText('7 lines added, 1 line removed').waitFor();
  await checkAppearance(page, 'schemas-compare');
  await page.getByLabel('From version').selectOption('2');
  await page.getByText('The two versions have the same schema').waitFor();
  await page.getByLabel('To version').selectOption('1');
  await page.reload();
  await hasTexts(page.locator('.diff ins'), ['+ "type": "long"']);
});

test('a draft is tested without being registered, and an edit removes the verdict', async (t) => {
  const subject = uniqueName('orders');
  await register(subject, { schema: order(ID) });
  const page = await openConsole(t, `subject?name=${subject}&view=check`);
  const draft = page.getByLabel('New schema');
  const submit = async (text) => {
    await draft.fill(text);
    await page.getByRole('button', { name: 'Test compatibility' }).click();
  };
  assert.deepEqual(JSON.parse(await draft.inputValue()), JSON.parse(order(ID)));

  await submit(order(ID, { name: 'customer', type: 'string' }));
  await page.getByText('The schema is not compatible.').waitFor();
  assert.match(await page.locator('form [role=status]').textContent(), /customer/);
  await checkAppearance(page, 'schemas-check');
  await submit('{');
  await page.getByRole('alert').getByText('Error 42201').waitFor();
  await submit(order(ID, NOTE));
  await page.getByText('The schema is compatible.').waitFor();
  await draft.fill(order());
  await page.getByText('The schema is compatible.').waitFor({ state: 'detached' });

  await link(page, 'Compare').click();
  await page.getByText('The subject has only one version.').waitFor();
  await link(page, 'Compatibility').click();
  assert.equal(await draft.inputValue(), order());
  assert.deepEqual(await api('GET', `/subjects/${subject}/versions`), [1]);
});

test('a reference links to its version, large numbers stay exact, and an unknown subject is reported', async (t) => {
  const [money, subject] = [uniqueName('money'), uniqueName('invoice')];
  await register(money, { schemaType: 'JSON', schema: '{"maximum":9007199254740993}' });
  await register(money, { schemaType: 'JSON', schema: '{}' });
  const references = [{ name: 'money.json', subject: money, version: 1 }];
  await register(subject, { schemaType: 'JSON', schema: '{"items":{"$ref":"money.json"}}', references });

  const page = await openConsole(t, `subject?name=${subject}&view=check`);
  await page.getByRole('button', { name: 'Test compatibility' }).click();
  await page.getByText('The schema is compatible.').waitFor();
  await link(page, 'Schema').click();
  await link(page, `${money}, version 1`).click();
  await heading(page, money).waitFor();
  await hasTexts(page.locator('.schema pre'), ['{ "maximum": 9007199254740993 }']);

  const missing = await openConsole(t, `subject?name=${uniqueName('missing')}`);
  await missing.getByRole('alert').getByText('Error 40401').waitFor();
});
