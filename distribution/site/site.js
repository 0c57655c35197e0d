// Usage: node site.js REPOSITORY OUTPUT. The script `build` installs the tools and runs this program.
import { spawnSync } from 'node:child_process';
import console from 'node:console';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { checkLinks } from './links.js';
import { readNavigation } from './navigation.js';
import { pageOf, writeSources } from './sources.js';

/** @param {string[]} problems */
function failOn(problems) {
  problems.forEach((problem) => console.error(`site: ${problem}`));
  if (problems.length > 0) process.exit(1);
}

const [repository, output] = process.argv.slice(2).map((argument) => path.resolve(argument));
const sources = path.join(output, 'src');
const site = path.join(output, 'html');
process.chdir(repository);

const { summary, pages, problems } = readNavigation();
failOn(problems);

fs.rmSync(sources, { recursive: true, force: true });
// mdBook renders only the pages that the navigation lists.
const linked = writeSources(pages, sources).map((file) => `  - [\`${file}\`](<${pageOf(file)}>)`);
fs.writeFileSync(path.join(sources, 'SUMMARY.md'), [...summary, '- [Source files]()', ...linked, ''].join('\n'));
for (const file of ['book.toml', 'site.css', 'search.js']) {
  fs.cpSync(path.join(import.meta.dirname, file), path.join(output, file));
}

// A warning fails the build too: mdBook warns about text such as <topic>, which a browser would hide.
const mdbook = spawnSync('mdbook', ['build', output], {
  encoding: 'utf8',
  env: { ...process.env, MDBOOK_LOG: 'warn' },
});
if (mdbook.status !== 0 || mdbook.stderr) failOn([`mdBook failed: ${mdbook.error ?? mdbook.stderr}`]);

failOn(checkLinks(site));
console.log(`site: built ${pages.size + linked.length} pages; open ${path.join(site, 'index.html')}`);
