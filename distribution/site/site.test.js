import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { after, test } from 'node:test';
import vm from 'node:vm';

const scratch = fs.mkdtempSync(path.join(os.tmpdir(), 'ottla-site-'));
after(() => fs.rmSync(scratch, { recursive: true }));

/**
 * Builds the site of a repository whose index lists one page.
 * @param {string} guide the text of that page
 * @param {Record<string, string>} files further files, by their paths from the manual's directory
 */
function build(guide, files = {}) {
  const root = fs.mkdtempSync(path.join(scratch, 'repository-'));
  const pages = { '../README.md': '# Home', 'README.md': '## Develop\n* [Guide](guide.md)', 'guide.md': guide };
  for (const [name, text] of Object.entries({ ...pages, ...files })) {
    const file = path.join(root, 'docs', name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
  }
  execFileSync('sh', ['-c', 'git init -q && git add .'], { cwd: root });
  const program = [path.join(import.meta.dirname, 'site.js'), '.', 'target'];
  const { status, stderr } = spawnSync(process.execPath, program, { cwd: root, encoding: 'utf8' });
  const read = (/** @type {string} */ page) => fs.readFileSync(path.join(root, 'target/html', page), 'utf8');
  return { status, stderr, read };
}

test('linked files and directories outside the manual become pages', () => {
  const site = build('[a](../k8s/) [b](../app#run) [c](../app/main.py) [d](api.json) `[code](none.md)`', {
    '../.gitignore': 'secret.yaml',
    '../k8s/broker.yaml': 'kind: StatefulSet',
    '../k8s/secret.yaml': 'password',
    '../app/README.md': '# Run',
    '../app/main.py': 'print(1 < 2)',
    'api.json': '{}',
  });
  assert.equal(site.status, 0, site.stderr);
  assert.match(site.read('toc.html'), /Develop.*Guide/s);
  assert.match(site.read('docs/guide.html'), /href="\.\.\/app\/README\.html#run"/);
  assert.match(site.read('app/main.py.html'), /print\(1 &lt; 2\)/);
  assert.match(site.read('k8s/broker.yaml.html'), /StatefulSet/);
  assert.doesNotMatch(site.read('k8s.html'), /secret/);
  assert.equal(site.read('docs/api.json'), '{}');
});

test('the search finds the parts of a name', () => {
  const site = build('# Guide\n\nSet `http.trusted.proxies`, and look for `event=log_kept`.');
  const browser = vm.createContext({ window: { search: {} } });
  for (const [script] of site.read('index.html').matchAll(/\b(elasticlunr|searchindex|search)-[\w.]+\.js/g)) {
    vm.runInContext(site.read(script), browser);
  }
  const { index, search_options: options } = browser.window.search;
  const hits = (/** @type {string} */ term) => browser.elasticlunr.Index.load(index).search(term, options).length;
  assert.deepEqual(['http.trus', 'trusted.proxies', 'log_kept', 'rusted'].map(hits), [1, 1, 1, 0]);
});

test('a missing file, a missing heading and an image from another host fail the build', () => {
  const site = build('[a](none.md) [b](../README.md#none) ![c](https://example.com/c.png) [ok](https://example.com)');
  assert.equal(site.status, 1);
  assert.deepEqual(site.stderr.trim().split('\n'), [
    'site: docs/guide.html: none.html does not exist',
    'site: docs/guide.html: ../README.html#none names a missing heading',
    'site: docs/guide.html: https://example.com/c.png is loaded from another host',
  ]);
});

test('an unlisted page and a wrong entry of the index fail the build', () => {
  const site = build('[New](new.md)', { 'new.md': '', 'README.md': '* [A](guide.md)\n* [B](guide.md)\n* [C](c.md)' });
  assert.equal(site.status, 1);
  assert.match(site.stderr, /guide\.md is listed twice.*c\.md is not a page.*new\.md: the page is not listed/s);
});

test('a placeholder that a browser would hide fails the build', () => {
  const site = build('Create <topic> first.');
  assert.equal(site.status, 1);
  assert.match(site.stderr, /<topic>/);
});
