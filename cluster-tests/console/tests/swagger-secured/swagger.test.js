// Swagger UI with authentication, directly and behind a proxy's path prefix.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerUrl, PASSWORD } from '../../kit/cluster.js';
import { startProxy } from '../../kit/proxy.js';
import { execute, openSwaggerUi, screenshot, selectGroup, takeFirstSteps } from '../../kit/swagger.js';

for (const prefix of ['', '/logs']) {
  test(`a user of ${prefix}/swagger-ui.html enters a password once for all groups`, async (t) => {
    const server = prefix ? await startProxy(t, prefix, [brokerUrl()], { 'X-Forwarded-Prefix': prefix }) : brokerUrl();
    assert.equal((await fetch(`${server}/topics`)).status, 401);
    const page = await openSwaggerUi(t, server);
    await screenshot(page, 'secured');
    await page.getByRole('button', { name: 'Authorize', exact: true }).click();
    await page.getByLabel('Username').fill('admin');
    await page.locator('input[type=password]').fill(PASSWORD);
    await page.getByRole('button', { name: 'Apply credentials' }).click();
    await page.getByRole('button', { name: 'Close', exact: true }).click();
    await takeFirstSteps(page);

    await selectGroup(page, 'Administration');
    const users = await execute(page.locator('#operations-Security-listUsers'));
    assert.equal(users.url, `${server}/v3/clusters/-/users`);
    assert.equal(users.status, 200);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /password/);
  });
}
