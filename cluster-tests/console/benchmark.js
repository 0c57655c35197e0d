// Measures the console in headless Chromium, and prints the results as Markdown. cluster-tests/console.sh runs it.
import { cpus, totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { launchChromium } from './kit/chromium.js';

const number = (text) => ({ type: 'string', default: text });
const { values: options } = parseArgs({
  options: {
    url: { type: 'string' },
    topics: number('5000'),
    rounds: number('5'),
    rate: number('20000'),
    seconds: number('60'),
  },
});
const [topics, rounds, rate, seconds] = [options.topics, options.rounds, options.rate, options.seconds].map(Number);
const prefix = `console-bench-${Date.now().toString(36)}`;
const BATCHES_PER_SECOND = 20;
const TAIL_SAMPLES = 6;
const CREATORS = 8;

const whole = (value) => Math.round(value).toLocaleString('en');
const median = (values) => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)];

async function send(method, path, body) {
  const response = await fetch(options.url + path, { method, body, headers: { 'Content-Type': 'application/json' } });
  const text = await response.text();
  if (!response.ok) {
    throw new Error(`${method} ${path} returned ${response.status}: ${text}`);
  }
  return text && JSON.parse(text);
}

function createTopic(name, settings) {
  return send('POST', '/admin/topics', JSON.stringify({ topic_name: name, ...settings }));
}

function printTable(title, header, rows) {
  const lines = [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  console.log(`\n## ${title}\n\n${lines.join('\n')}`);
}

/** Returns the milliseconds from the start of the navigation until the list's rows have been painted. */
async function openList(context) {
  const page = await context.newPage();
  await page.addInitScript(() => {
    window.rowsShown = new Promise((resolve) => {
      const check = () =>
        document.querySelector('main tbody tr a')
          ? setTimeout(() => resolve(performance.now()))
          : requestAnimationFrame(check);
      check();
    });
  });
  await page.goto(`${options.url}/console/topics`, { waitUntil: 'commit' });
  await page.locator('main tbody tr a').first().waitFor();
  const ms = await page.evaluate(() => window.rowsShown);
  await page.close();
  return ms;
}

async function measureList(browser) {
  console.error(`creating ${topics} topics`);
  const numbers = Array(topics).keys();
  const create = async () => {
    for (const i of numbers) {
      await createTopic(`${prefix}-${i}`, { partitions_count: 1, replication_factor: 1 });
    }
  };
  await Promise.all(Array.from({ length: CREATORS }, create));
  const [first, repeat] = [[], []];
  for (let round = 0; round < rounds; round++) {
    const context = await browser.newContext();
    first.push(await openList(context));
    repeat.push(await openList(context));
    await context.close();
  }
  const row = (name, times) => [name, `${whole(median(times))} ms`, `${whole(Math.max(...times))} ms`];
  printTable(
    `Time until the list of ${whole(topics)} topics shows its rows`,
    ['Visit', `Median of ${rounds}`, 'Maximum'],
    [row('First (empty browser cache)', first), row('Repeat', repeat)],
  );
}

/** Produces at the configured rate until `load.stopped` is set. A late batch is sent immediately. */
async function produce(topic, load) {
  const size = Math.ceil(rate / BATCHES_PER_SECOND);
  const order = (i) => ({ key: `user-${i}`, value: { id: i, status: 'paid', total: i / 4, note: 'x'.repeat(50) } });
  const body = JSON.stringify({ records: Array.from({ length: size }, (_, i) => order(i)) });
  const start = performance.now();
  let batches = 0;
  const run = async () => {
    while (!load.stopped) {
      await sleep(Math.max(0, start + (batches++ * 1000) / BATCHES_PER_SECOND - performance.now()));
      const { offsets } = await send('POST', `/topics/${topic}`, body);
      load.produced += offsets.filter((result) => !result.error_code).length;
    }
  };
  await Promise.all([run(), run(), run()]);
}

/** Runs in the page. Comments count too, because Lit marks the parts of its templates with them. */
function countNodes() {
  const walker = document.createTreeWalker(document);
  let nodes = 0;
  while (walker.nextNode()) {
    nodes++;
  }
  return nodes;
}

/** The tail keeps running, so the heap and the detached nodes include the garbage since the collection. */
async function sampleTab(page, devtools, load) {
  await devtools.send('HeapProfiler.collectGarbage');
  const { usedSize } = await devtools.send('Runtime.getHeapUsage');
  const { nodes } = await devtools.send('Memory.getDOMCounters');
  const status = await page.evaluate(() => document.querySelector('#tail-status').textContent);
  const received = /([\d,]+) records? received/.exec(status)[1];
  return [
    whole(load.produced),
    received,
    `${(usedSize / 2 ** 20).toFixed(1)} MiB`,
    whole(await page.evaluate(countNodes)),
    whole(nodes),
  ];
}

async function measureTail(browser) {
  const topic = `${prefix}-tail`;
  await createTopic(topic, { partitions_count: 3 });
  const load = { produced: 0, stopped: false };
  const page = await browser.newPage();
  try {
    await page.goto(`${options.url}/console/topics/${topic}/messages?follow=1`);
    await page.locator('#tail-status').getByText('Tailing').waitFor();
    const devtools = await page.context().newCDPSession(page);
    const rows = [['0 s', ...(await sampleTab(page, devtools, load))]];
    const start = performance.now();
    const sample = async () => {
      for (let i = 1; i <= TAIL_SAMPLES; i++) {
        await sleep(Math.max(0, start + (i * seconds * 1000) / TAIL_SAMPLES - performance.now()));
        const cells = await sampleTab(page, devtools, load);
        rows.push([`${whole((performance.now() - start) / 1000)} s`, ...cells]);
      }
    };
    await Promise.all([produce(topic, load), sample().finally(() => (load.stopped = true))]);
    printTable(
      `The tab's memory during a tail of ${whole(rate)} records a second`,
      [
        'Time',
        'Records produced',
        'Records received',
        'JavaScript heap after GC',
        'DOM nodes',
        'Including detached nodes',
      ],
      rows,
    );
  } finally {
    load.stopped = true;
    await page.close();
    const { cluster_id: cluster } = await send('GET', '/ottla/v1/me');
    await send('DELETE', `/v3/clusters/${cluster}/topics/${topic}`);
  }
}

const browser = await launchChromium();
try {
  console.log(`Chromium ${browser.version()}, ${cpus().length} CPUs, ${whole(totalmem() / 2 ** 30)} GiB of memory`);
  if (seconds > 0) {
    await measureTail(browser);
  }
  if (topics > 0) {
    await measureList(browser);
  }
} finally {
  await browser.close();
}
