// Swagger UI at 1280 × 800: the first steps, the layout, the groups and the filter.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { api, eventually } from '../../kit/cluster.js';
import { expand, openSwaggerUi, screenshot, selectGroup, takeFirstSteps } from '../../kit/swagger.js';

test('the first three examples create a topic, produce a record and read it as JSON', async (t) => {
  const page = await openSwaggerUi(t);
  await screenshot(page, 'start');
  await takeFirstSteps(page);
  await page.locator('.live-responses-table').last().scrollIntoViewIfNeeded();
  await screenshot(page, 'response');
});

test('the filter finds the operations of a group by their method and path', async (t) => {
  const page = await openSwaggerUi(t);
  await selectGroup(page, 'Administration');
  await page.getByLabel('Filter the operations').pressSequentially('DELETE decom');
  await eventually(async () => assert.equal(await page.locator('.opblock').count(), 1));
  await page.locator('#operations-Brokers-cancelDecommission').waitFor();
  await screenshot(page, 'filter');
});

test('the body is the example of the selected media type, also after a change of the group', async (t) => {
  const page = await openSwaggerUi(t);
  const operation = page.locator('.opblock[id$="-produceBody"]');
  const expectBody = (pattern) =>
    eventually(async () => assert.match(await operation.locator('textarea').inputValue(), pattern));
  await expand(operation);
  await selectGroup(page, 'Records and transactions');
  await expand(operation);
  await operation.getByLabel('Request content type').selectOption('text/plain');
  await expectBody(/^hello$/);

  await selectGroup(page, 'Everyday operations');
  assert.equal(await page.locator('.opblock.is-open').count(), 0);
  await expand(operation);
  await expectBody(/"amount": 12/);
});

test('the broker accepts the NDJSON example as the page sends it', async (t) => {
  const page = await openSwaggerUi(t);
  await api('PUT', '/topics/swagger-example', {});
  await selectGroup(page, 'Records and transactions');
  const operation = page.locator('.opblock[id$="-produceBody"]');
  const execute = await expand(operation);
  await operation.getByLabel('Request content type').selectOption('application/x-ndjson');
  await eventually(async () => assert.match(await operation.locator('textarea').inputValue(), /each line/));
  await execute.click();
  assert.equal(await operation.locator('.live-responses-table tbody .response-col_status').innerText(), '200');
});

test('the address of an open operation restores its group and opens it', async (t) => {
  const page = await openSwaggerUi(t);
  await selectGroup(page, 'Schema registry');
  const execute = await expand(page.locator('.opblock[id$="-deleteRegistryConfig"]'));
  await page.reload();
  await execute.waitFor();
});

test('a change of the whole registry is not sent without a confirmation', async (t) => {
  const page = await openSwaggerUi(t);
  await selectGroup(page, 'Schema registry');
  const operation = page.locator('.opblock[id$="-deleteRegistryConfig"]');
  await (await expand(operation)).click();
  await operation.getByText('Required field is not provided').waitFor();
  assert.equal(await operation.locator('.request-url').count(), 0);
});

test('the Execute button of each everyday operation is within one screen of its heading', async (t) => {
  const page = await openSwaggerUi(t);
  for (const [index, operation] of (await page.locator('.opblock').all()).entries()) {
    const execute = await expand(operation);
    await operation.evaluate((element) => element.scrollIntoView());
    await screenshot(page, `operation-${index + 1}`);
    const button = await execute.boundingBox();
    const height = button.y + button.height - (await operation.boundingBox()).y;
    assert.ok(height <= page.viewportSize().height, `${await operation.getAttribute('id')} needs ${height} pixels`);
    await operation.locator('.opblock-summary-method').click();
  }
});
