import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, eventually, uniqueName, v3 } from '../../kit/cluster.js';

async function tabTo(page, locator) {
  for (let presses = 0; !(await locator.evaluate((element) => element === document.activeElement)); presses++) {
    assert.ok(presses < 40, 'the Tab key does not reach the element');
    await page.keyboard.press('Tab');
  }
}

function deleteAfter(t, topic) {
  t.after(async () => {
    await v3('DELETE', `/topics/${topic}`);
    await eventually(async () => assert.equal((await api('GET', `/ottla/v1/topics?q=${topic}`)).total, 0));
  });
}

test('the guided start leads to a first record with the keyboard alone', async (t) => {
  const topic = uniqueName('first');
  const page = await openConsole(t);
  const step = page.locator('[aria-current=step]');
  await step.getByRole('heading', { name: 'Create a topic' }).waitFor();
  await checkAppearance(page, 'overview-empty');

  await tabTo(page, page.getByLabel('Topic name'));
  await page.keyboard.press('Control+A');
  await page.keyboard.type('not a name');
  await page.keyboard.press('Enter');
  await step.getByRole('alert').waitFor();

  await page.keyboard.press('Control+A');
  await page.keyboard.type(topic);
  await step.getByText(`ottla topics create ${topic} --partitions 3`).waitFor();
  await step.getByText(`"topic_name":"${topic}"`).waitFor();
  await page.keyboard.press('Enter');
  deleteAfter(t, topic);

  await step.getByText(`| ottla produce ${topic}`).waitFor();
  await page.keyboard.press('Control+A');
  await page.keyboard.type('{"id":9007199254740993}');
  await step.getByText(`-d '{"id":9007199254740993}'`).waitFor();
  await page.keyboard.press('Enter');

  await step.getByText('"value":{"id":9007199254740993}').waitFor();
  await step.getByText(`ottla consume ${topic} --from-beginning`).waitFor();
  await checkAppearance(page, 'overview-first-record');
  await page.keyboard.press('Enter');
  await page.waitForURL(new RegExp(`/topics/${topic}/messages/\\d/0$`));
});

test('the guided start follows requests that are sent from a terminal', async (t) => {
  const topic = uniqueName('first');
  const page = await openConsole(t);
  const step = page.locator('[aria-current=step]');
  await step.getByRole('heading', { name: 'Create a topic' }).waitFor();

  await v3('POST', '/topics', { topic_name: topic });
  deleteAfter(t, topic);
  await step.getByText(`| ottla produce ${topic}`).waitFor();
  await api('POST', `/topics/${topic}/records`, { from: 'curl' });
  await step.getByText('"value":{"from":"curl"}').waitFor();

  await page.getByRole('button', { name: 'Close the guide' }).click();
  await step.waitFor({ state: 'detached' });
});
