// Operates Swagger UI as a user does.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { newPage, SCREENSHOTS } from './browser.js';
import { api, brokerUrl } from './cluster.js';

/** @import { TestContext } from 'node:test' */
/** @import { Locator, Page } from 'playwright-core' */

/**
 * Opens Swagger UI. The topic of the examples is deleted when the test ends.
 *
 * @param {TestContext} t
 * @param {string} server the URL of a broker or a proxy
 */
export async function openSwaggerUi(t, server = brokerUrl()) {
  t.after(() => api('DELETE', '/topics/swagger-example').catch(() => {}));
  await api('GET', '/openapi/everyday'); // The first request generates the document, which is slow on a busy machine.
  const page = await newPage(t, server);
  await page.goto(`${server}/swagger-ui.html`);
  await page.locator('.opblock').first().waitFor();
  return page;
}

/**
 * @param {Page} page
 * @param {string} name
 */
export async function selectGroup(page, name) {
  await page.getByLabel('Select a definition').selectOption({ label: name });
  await page.getByRole('heading', { name: `Ottla: ${name}` }).waitFor();
}

/**
 * Opens an operation, and returns its Execute button.
 *
 * @param {Locator} operation
 */
export async function expand(operation) {
  await operation.locator('.opblock-summary-method').click();
  await operation.locator('.responses-wrapper').waitFor();
  await operation.locator('.opblock-loading-animation').waitFor({ state: 'detached' });
  return operation.getByRole('button', { name: 'Execute' });
}

/**
 * Opens an operation, sends its unchanged example, and returns the URL and the response that the page shows.
 *
 * @param {Locator} operation
 */
export async function execute(operation) {
  await (await expand(operation)).click();
  const response = operation.locator('.live-responses-table tbody');
  return {
    status: parseInt(await response.locator('.response-col_status').innerText()),
    body: await response.locator('pre').first().innerText(),
    url: await operation.locator('.request-url pre').innerText(),
  };
}

/**
 * Creates a topic, produces a record and reads it, with the first three operations.
 *
 * @param {Page} page
 */
export async function takeFirstSteps(page) {
  const operations = page.locator('.opblock');
  assert.equal((await execute(operations.nth(0))).status, 201);
  assert.equal((await execute(operations.nth(1))).status, 200);
  const values = JSON.parse((await execute(operations.nth(2))).body).map((record) => record.value);
  assert.deepEqual(values, [{ amount: 12 }]);
}

/**
 * Saves the visible part of the page if OTTLA_CONSOLE_SCREENSHOTS is set.
 *
 * @param {Page} page
 * @param {string} name
 */
export async function screenshot(page, name) {
  if (process.env.OTTLA_CONSOLE_SCREENSHOTS) {
    await page.screenshot({ path: join(SCREENSHOTS, `swagger-${name}.png`) });
  }
}
