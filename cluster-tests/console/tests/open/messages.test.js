import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { checkAppearance, openConsole } from '../../kit/browser.js';
import { api, brokerUrl, createTopic, eventually, uniqueName, v3 } from '../../kit/cluster.js';
import { button, link } from '../../kit/controls.js';
import { base64, column, expectValues, produce, range } from '../../kit/messages.js';

const control = (page, name) => page.getByLabel(name, { exact: true });
const shownValue = (page) => page.locator('.record .content pre').textContent();

/** Returns the key, the value and the headers of a stored record, in base64. */
async function stored(topic, partition, offset) {
  const path = `/topics/${topic}/partitions/${partition}/records/${offset}?format=binary`;
  const { key, value, headers = [] } = await api('GET', path);
  return { key, value, headers };
}

async function downloaded(page, name) {
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, name).click()]);
  return readFile(await download.path());
}

/** Submits the produce form, and waits for the link to the record. */
async function submit(page, partition, offset) {
  await button(page, 'Produce').click();
  await link(page, `Offset ${offset} in partition ${partition}`).waitFor();
}

test('the list pages through all partitions from any start, and keeps its state in the URL', async (t) => {
  const topic = await createTopic(t, 'pages', 3);
  const first = Date.now() - 3_600_000;
  await produce(
    topic,
    range(0, 60).map((i) => ({ value: `${i}`, partition: i % 3, timestamp: first + i * 1000 })),
  );
  const page = await openConsole(t, `topics/${topic}/messages?limit=25`);
  await expectValues(page, range(35, 60).reverse());
  await link(page, 'Older').click();
  await expectValues(page, range(10, 35).reverse());
  await page.reload();
  await link(page, 'Older').click();
  await expectValues(page, range(0, 10).reverse());
  assert.equal(await link(page, 'Older').count(), 0);
  await link(page, 'Newer').click();
  await expectValues(page, range(10, 35).reverse());

  await control(page, 'Start').selectOption('Earliest');
  await expectValues(page, range(0, 25));
  await control(page, 'Partition').selectOption('1');
  await control(page, 'Start').selectOption('Offset');
  await control(page, 'First offset').fill('-2');
  await page.keyboard.press('Enter');
  await expectValues(page, [55, 58]);

  const list = `${brokerUrl()}/console/topics/${topic}/messages`;
  await page.goto(`${list}?from=${new Date(first + 56_500).toISOString()}`);
  await expectValues(page, [57, 58, 59]);
  await v3('POST', `/topics/${topic}/partitions/0/records:delete`, { before_offset: 18 });
  await page.goto(`${list}?from=3&p=0`);
  await expectValues(page, [54, 57]);
  await page.getByText('Its oldest offset is 18.').waitFor();
  await page.goto(`${list}/0/3`);
  await page.getByText('Retention or a deletion has removed this record').waitFor();
  await link(page, 'Next').waitFor();
  await checkAppearance(page, 'message-removed');
  await link(page, 'Next').click();
  await eventually(async () => assert.equal(await shownValue(page), '54'));
});

test('a record opens in the pane and at its permalink, and the list can be downloaded', async (t) => {
  const topic = await createTopic(t, 'orders', 3);
  const order = (i) => ({
    id: 48_210 + i,
    status: ['paid', 'placed', 'shipped', 'paid', 'delivered'][i % 5],
    total: ((i * 3709) % 24_000) / 100,
    express: i % 4 === 0,
    items: [`SKU-${(i * 131) % 900}`],
  });
  const records = range(0, 1500).map((i) => ({
    key: `user-${(i * 37) % 211}`,
    value: JSON.stringify(order(i)),
    headers: { source: 'checkout', trace: (0x5eed0000 + i * 7919).toString(16) },
    timestamp: Date.now() - (1500 - i) * 1373,
  }));
  await produce(topic, records);
  const page = await openConsole(t, `topics/${topic}/messages?limit=25`);
  await expectValues(
    page,
    records
      .slice(-25)
      .map((record) => record.value)
      .reverse(),
  );
  await checkAppearance(page, 'messages');

  const lines = (await downloaded(page, 'Download NDJSON')).toString().trimEnd().split('\n');
  assert.equal(lines.length, 25);
  const { partition, offset, value } = JSON.parse(lines[2]);
  assert.deepEqual(value, order(1497));
  const group = uniqueName('billing');
  await api('PUT', `/consumers/${group}/offsets`, { offsets: [{ topic, partition, offset: offset + 1 }] });
  t.after(() => v3('DELETE', `/consumer-groups/${group}`).catch(() => {})); // The group may expire with its topic.

  await page.locator('.records tbody tr').nth(2).locator('.key').click();
  assert.equal(await shownValue(page), JSON.stringify(order(1497), null, 2));
  await checkAppearance(page, 'messages-detail');
  await button(page, 'Base64').click();
  await page.reload();
  assert.equal(await shownValue(page), base64(records[1497].value));
  const permalink = await link(page, 'Permalink').getAttribute('href');
  await page.locator('.records [aria-current]').waitFor();
  await page.keyboard.press('Escape');
  await page.locator('.record-pane').waitFor({ state: 'detached' });
  assert.equal(await page.locator(':focus').textContent(), String(offset));

  const fresh = await openConsole(t, permalink);
  assert.equal(await shownValue(fresh), base64(records[1497].value));
  await button(fresh, 'JSON').click();
  await fresh.getByRole('row', { name: group }).getByText('Passed', { exact: true }).waitFor();
  await link(fresh, 'Previous').waitFor();
  await checkAppearance(fresh, 'message');
  await link(fresh, 'Previous').click();
  await fresh.getByRole('heading', { name: `Offset ${offset - 1} in partition ${partition}` }).waitFor();
});

test('the form produces JSON, text, binary data, files, headers and tombstones', async (t) => {
  const topic = await createTopic(t, 'produce', 3);
  const page = await openConsole(t, `topics/${topic}/produce`);
  await control(page, 'Value').fill('{"amount":');
  await button(page, 'Produce').click();
  await page.getByRole('alert').getByText('The value is not valid JSON at line 1, column 11.').waitFor();

  const next = [0, 0, 0];
  const produceByKey = async (key) => {
    await control(page, 'Key').fill(key);
    const partition = Number(/\d+/.exec(await page.getByText('The key maps to partition').textContent())[0]);
    await submit(page, partition, next[partition]);
    return stored(topic, partition, next[partition]++);
  };
  await control(page, 'Value').fill('{"amount":5}');
  await button(page, 'Add header').click();
  await page.keyboard.type('Trace');
  await control(page, 'Value of header 1').fill('é');
  const headers = [{ key: 'Trace', value: base64('é') }];
  assert.deepEqual(await produceByKey('user-7'), { key: base64('user-7'), value: base64('{"amount":5}'), headers });
  await checkAppearance(page, 'produce');
  await page.locator('.produced a').click();
  assert.equal(await shownValue(page), '{\n  "amount": 5\n}');
  await page.goBack();

  await button(page, 'Text').click();
  await control(page, 'Value').fill("it's\ntext");
  assert.equal((await produceByKey('ключ')).value, base64("it's\ntext"));
  await button(page, 'Base64').click();
  await control(page, 'Value').fill('AP8=');
  assert.equal((await produceByKey('a')).value, 'AP8=');
  const buffer = randomBytes(50_000);
  await button(page, 'File').click();
  await control(page, 'File').setInputFiles({ name: 'data.bin', mimeType: 'application/octet-stream', buffer });
  await button(page, 'Download request.json').waitFor();
  assert.equal((await produceByKey('seven b')).value, base64(buffer));
  await page.getByLabel('Tombstone').check();
  assert.equal((await produceByKey('user-7')).value, null);

  await control(page, 'Partition').selectOption('2');
  await control(page, 'Copies').fill('2');
  await control(page, 'Key').fill("it's");
  const { stdout } = await promisify(execFile)('sh', ['-c', await page.locator('.command pre').textContent()]);
  assert.deepEqual(
    JSON.parse(stdout).offsets.map((result) => result.offset),
    [next[2], next[2] + 1],
  );
  assert.deepEqual(await stored(topic, 2, next[2]), { key: base64("it's"), value: null, headers: [] });
});

test('neither a retry after a lost response nor a double click produces twice', async (t) => {
  const topic = await createTopic(t, 'retry');
  const page = await openConsole(t, `topics/${topic}/produce`);
  await control(page, 'Value').fill('1');
  const loseResponse = (route) => route.fetch().then(() => route.abort());
  await page.route(`${brokerUrl()}/topics/${topic}`, loseResponse, { times: 1 });
  await button(page, 'Produce').click();
  await page.getByText('no record is written twice').waitFor();
  await submit(page, 0, 0);
  await button(page, 'Produce').dblclick({ delay: 100 });
  await link(page, 'Offset 1 in partition 0').waitFor();
  assert.equal((await api('GET', `/topics/${topic}/partitions/0/offsets`)).end_offset, 2);
});

test('content is shown exactly, stays inert, and is produced again byte for byte', async (t) => {
  const topic = await createTopic(t, 'exact');
  const json = '{"n":9007199254740993,"n":1e400,"s":"\\ud800\\/\\u00e9","z":-0.10}';
  const script = '<script>alert(1)</script><img src=x onerror=alert(1)>';
  const headers = [
    { key: script, value: base64('javascript:alert(1)') },
    { key: 'twice', value: null },
    { key: 'twice', value: base64([255, 13]) },
    { key: 'content-type', value: base64('text/html') },
  ];
  const records = [
    { key: '"quoted"', value: json },
    { key: script, value: `${script}\u202egnp.exe`, headers },
    { key: '', value: [0xed, 0xa0, 0x80, 0] },
    { key: [0, 1], value: 'a\r\nb' },
    { key: 'k', value: '{ "a": 1 }\n' },
    { key: 'k', value: 'null' },
    { value: '' },
    { key: 'k' },
  ];
  await produce(topic, records);
  const page = await openConsole(t, `topics/${topic}/messages?from=earliest&m=0:0`);
  const marked = `${script}⟨U+202E⟩gnp.exe`;
  await expectValues(page, [json, marked, 'hex ed a0 80 00', 'a␍␊b', '{"a":1}', 'null', 'empty', 'tombstone']);
  assert.equal(
    await shownValue(page),
    '{\n  "n": 9007199254740993,\n  "n": 1e400,\n  "s": "\\ud800\\/\\u00e9",\n  "z": -0.10\n}',
  );
  await link(page, 'Offset 2 of partition 0').click();
  await eventually(async () => assert.match(await shownValue(page), /^0000 {2}ed a0 80 00 +\.{4}$/));
  await link(page, 'Offset 1 of partition 0').click();
  await page.getByText('javascript:alert(1)').waitFor();
  assert.equal(await shownValue(page), marked);
  assert.equal(await page.locator('main :is(script, img, a[href^=javascript])').count(), 0);
  await checkAppearance(page, 'messages-unusual');

  for (const offset of records.keys()) {
    await link(page, `Offset ${offset} of partition 0`).click();
    await page.locator(`a[href$="like=0:${offset}"]`).click();
    await submit(page, 0, records.length + offset);
    assert.deepEqual(await stored(topic, 0, records.length + offset), await stored(topic, 0, offset));
    await page.goBack();
  }
});

test('a stored HTML page runs no script at its raw URL', async (t) => {
  const topic = await createTopic(t, 'html');
  const body = '<p>stored</p><script>document.querySelector("p").textContent = "ran"; alert(1)</script>';
  await api('POST', `/topics/${topic}/records`, body, { 'Content-Type': 'text/html' });
  const page = await openConsole(t, `topics/${topic}/messages/0/0`);
  assert.equal(await shownValue(page), body);
  await page.goto(`${brokerUrl()}/topics/${topic}/partitions/0/records/0`);
  assert.equal(await page.locator('p').textContent(), 'stored');
});

test('a value of 5 MiB has a preview of 4 KiB, and its download is identical', async (t) => {
  const topic = await createTopic(t, 'large', 1, { configs: [{ name: 'max.message.bytes', value: '8000000' }] });
  const value = JSON.stringify({ id: 1, data: randomBytes(5 * 512 * 1024).toString('hex') });
  await produce(topic, [{ value }]);
  const page = await openConsole(t, `topics/${topic}/messages?m=0:0&all=1`);
  await page.getByText('Showing the first 4 KiB.').waitFor();
  assert.equal((await shownValue(page)).replace(/\s/g, ''), value.slice(0, 4096));
  await eventually(async () => assert.deepEqual(await column(page, 'Size'), ['5 MiB']));
  assert.ok((await page.locator('main').textContent()).length < 10_000);
  assert.ok((await downloaded(page, 'Download value')).equals(Buffer.from(value)));
  assert.ok((await downloaded(page, 'Download NDJSON')).includes(`"value":${value},`));
  await link(page, 'Produce like this').click();
  await submit(page, 0, 1);
  assert.ok((await stored(topic, 0, 1)).value === base64(value));
});

test('a search is kept in the URL, can be cancelled, and continues after each limit', async (t) => {
  const topic = await createTopic(t, 'search');
  for (let from = 0; from < 30_000; from += 10_000) {
    await produce(
      topic,
      range(from, from + 10_000).map((i) => ({ key: `k${i % 1000}`, value: `${i}` })),
    );
  }
  const matches = range(0, 30).map((i) => i * 1000 + 7);
  const page = await openConsole(t, `topics/${topic}/messages?limit=25&from=earliest`);
  const status = page.locator('#search-status');
  const search = async (filter) => {
    await control(page, 'Filter').fill(filter);
    await page.keyboard.press('Enter');
  };
  await search('key = "k7"');
  await status.getByText('Stopped at the match limit').waitFor();
  await expectValues(page, matches.slice(0, 25));
  await checkAppearance(page, 'messages-search');
  await link(page, 'Next matches').click();
  await status.getByText('Search complete').waitFor();
  await page.reload();
  await expectValues(page, matches.slice(25));
  await page.goBack();
  await expectValues(page, matches.slice(0, 25));
  assert.equal(await control(page, 'Filter').inputValue(), 'key = "k7"');

  // The broker would finish before a click, so the first request is held and the second one gets no time.
  await page.route(/\/search\?/, () => {}, { times: 1 });
  const [sent] = await Promise.all([page.waitForRequest(/\/search\?/), search('key = "k7" and value > 27000')]);
  await Promise.all([page.waitForEvent('requestfailed', (one) => one === sent), button(page, 'Cancel').click()]);
  await status.getByText('Cancelled').waitFor();
  const withoutTime = (route) => route.continue({ url: `${route.request().url()}&timeout=0` });
  await page.route(/\/search\?/, withoutTime, { times: 1 });
  await button(page, 'Continue').click();
  await status.getByText('Stopped at the time limit').waitFor();
  assert.equal(await page.getByRole('progressbar').getAttribute('max'), '30000');
  await button(page, 'Continue').click();
  await status.getByText('3 matches in 30,000 records.').waitFor();
  await expectValues(page, matches.slice(27));

  await search('key = "k7" nor more');
  assert.equal(await page.locator('#filter-error mark').textContent(), 'nor more');
  await checkAppearance(page, 'messages-invalid-filter');
  await page.goto(`${brokerUrl()}/console/topics/${topic}/messages?key=k7&from=-2000`);
  await expectValues(page, matches.slice(28));
});

test('a tail pauses and resumes without a gap, and reports the records that it does not show', async (t) => {
  const topic = await createTopic(t, 'tail');
  const numbers = (from, to) =>
    produce(
      topic,
      range(from, to).map((i) => ({ value: `${i}` })),
    );
  const page = await openConsole(t, `topics/${topic}/messages?limit=25`);
  const status = page.locator('#tail-status');
  await page.getByText('Waiting for the first record').waitFor();
  await checkAppearance(page, 'messages-empty');
  await numbers(0, 2);
  await expectValues(page, [1, 0]);
  await button(page, 'Live tail').click();
  await status.getByText('Tailing').waitFor();
  await numbers(2, 4);
  await expectValues(page, [3, 2, 1, 0]);

  await page.keyboard.press('.');
  await status.getByText('Paused').waitFor();
  assert.match(page.url(), /follow=paused/);
  await numbers(4, 8);
  await expectValues(page, [3, 2, 1, 0]);
  await button(page, 'Resume').click();
  await expectValues(page, range(0, 8).reverse());

  await numbers(8, 10_000);
  await status.getByText(/Showing [\d,]+\/s of [\d,]+ records\/s/).waitFor();
  await status.getByText(/^9,998 records received, [\d,]+ not shown$/).waitFor();
  await expectValues(page, range(9975, 10_000).reverse());
  const countNodes = () => page.locator('.records tbody').evaluate((body) => body.childNodes.length);
  const nodes = await countNodes();
  await numbers(10_000, 10_020);
  await expectValues(page, range(9995, 10_020).reverse());
  assert.equal(await countNodes(), nodes, 'replaced rows must leave no nodes behind');
  await checkAppearance(page, 'messages-tail');
  await v3('DELETE', `/topics/${topic}`);
  await page.getByText('This topic was deleted').waitFor();
});
