// Opens the console in headless Chromium, and checks the rules that apply to every page.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import axe from 'axe-core';
import { launchChromium } from './chromium.js';
import { brokerUrl, PASSWORD, root } from './cluster.js';

const SOURCES = join(root, 'broker-service/src/main/resources/io/ottla/console');
export const SCREENSHOTS = join(root, 'cluster-tests/target/console-screenshots');
const DESKTOP = { width: 1280, height: 800 };
/** A screen of 1,280 pixels at a zoom of 400%, which is also narrower than a phone. */
const NARROW = { width: 320, height: 700 };
const TIMEOUT_MS = 30_000;

let launched;
after(async () => (await launched)?.close());

/**
 * Opens a page of the console with {@link newPage}.
 *
 * @param path relative to the console, such as `topics/orders`
 * @param options `server` is the URL of a broker or a proxy; `user` signs in with the tests' password
 */
export async function openConsole(t, path = '', { server = brokerUrl(), user } = {}) {
  const page = await newPage(t, server);
  await page.goto(`${server}/console/${path}`);
  if (user) {
    await signIn(page, user);
  }
  return page;
}

/**
 * Opens an empty page in a new browser profile. The test fails if a script throws, the content security policy is
 * violated, a dialog of the browser opens, or a request goes to another origin or has an option without effect.
 */
export async function newPage(t, server) {
  launched ??= launchChromium();
  const context = await (await launched).newContext({ viewport: DESKTOP, reducedMotion: 'reduce', timezoneId: 'UTC' });
  context.setDefaultTimeout(TIMEOUT_MS);
  const problems = [];
  t.after(async () => {
    await context.close();
    assert.deepEqual(problems, []);
  });
  context.on('weberror', (event) => problems.push(event.error().stack ?? event.error().message));
  context.on('dialog', (dialog) => dialog.dismiss().then(() => problems.push(`dialog: ${dialog.message()}`)));
  context.on(
    'console',
    (message) => /Content.Security.Policy|Trusted/i.test(message.text()) && problems.push(message.text()),
  );
  context.on(
    'request',
    (request) => new URL(request.url()).origin === new URL(server).origin || problems.push(request.url()),
  );
  context.on('response', (response) => {
    const warning = response.headers().warning ?? '';
    if (/The (query parameter|header|request body) .*has no effect/.test(warning)) {
      problems.push(`${response.url()}: ${warning}`);
    }
  });
  if (process.env.OTTLA_CONSOLE_SOURCES) {
    await context.route(/\/console\/assets\//, (route) => {
      const file = join(
        SOURCES,
        route
          .request()
          .url()
          .replace(/.*\/console\/assets\/\w+\//, ''),
      );
      return existsSync(file) ? route.fulfill({ path: file }) : route.continue();
    });
  }
  return context.newPage();
}

/** Fills in the sign-in dialog, and waits until it has closed. */
export async function signIn(page, user) {
  await page.getByLabel('User name').fill(user);
  await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
  await page.keyboard.press('Enter');
  await page.locator('dialog.sign-in').waitFor({ state: 'detached' });
}

/**
 * Checks the page as it is now with axe, in both themes and on a narrow screen, where it must not scroll sideways.
 * With OTTLA_CONSOLE_SCREENSHOTS set, also saves a screenshot of each variant for people to look at.
 */
export async function checkAppearance(page, name) {
  await page.waitForFunction(() => document.querySelector('h1, dialog[open]') && !document.querySelector('.skeleton'));
  if (!(await page.evaluate(() => 'axe' in window))) {
    await page.evaluate(axe.source);
  }
  for (const [variant, colorScheme, viewport] of [
    ['dark', 'dark', DESKTOP],
    ['narrow', 'light', NARROW],
    ['light', 'light', DESKTOP],
  ]) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize(viewport);
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    if (process.env.OTTLA_CONSOLE_SCREENSHOTS) {
      const fullPage = (await page.locator('dialog[open]').count()) === 0;
      await page.screenshot({ path: join(SCREENSHOTS, `${name}-${variant}.png`), fullPage });
    }
    assert.deepEqual(await page.evaluate(findViolations, variant), [], `${name}, ${variant}`);
    assert.ok(
      await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
      `${name}, ${variant}: too wide`,
    );
  }
}

/** Runs in the page. The dark theme differs from the light one only in its colors. */
async function findViolations(variant) {
  const runOnly = {
    light: { type: 'tag', values: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'] },
    dark: ['color-contrast', 'link-in-text-block'],
    narrow: ['target-size', 'scrollable-region-focusable', 'button-name', 'link-name'],
  }[variant];
  const { violations } = await window.axe.run({ runOnly, preload: false, resultTypes: ['violations'] });
  return violations.flatMap((rule) => rule.nodes.map((node) => `${rule.id} at ${node.target}: ${node.failureSummary}`));
}
