// Writes mdBook's source directory. It has the layout of the repository, so links between pages stay unchanged. A Git
// host also displays source files and directories, so each linked one becomes a page.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { marked } from 'marked';
import { EXTERNAL, flatten, targetOf } from './pages.js';

const MERMAID = path.join(import.meta.dirname, 'node_modules/@mermaid-js/tiny');
/** Matches the files that the site serves unchanged: images, and the manual's attachments. */
const ASSET = /\.(png|jpg|svg)$|^docs\/.*\.(?!md$)\w+$/;

/**
 * Writes the pages and everything that they link to.
 * @param {Set<string>} pages
 * @param {string} directory
 * @returns {string[]} the further files and directories that became pages
 */
export function writeSources(pages, directory) {
  // The loop also visits the files that it adds.
  const files = new Set(pages);
  for (const file of files) {
    let text = markdownOf(file);
    for (const token of flatten(marked.lexer(text))) {
      if (token.type === 'code' && token.lang === 'mermaid') {
        text = text.replace(token.raw, () => diagram(file, token.text));
      } else if ((token.type === 'link' || token.type === 'image') && !EXTERNAL.test(token.href)) {
        const target = targetOf(pageOf(file), token.href);
        // The check of the finished site reports these links.
        if (target.startsWith('..') || !fs.existsSync(target)) continue;
        if (ASSET.test(target)) {
          fs.cpSync(target, path.join(directory, target));
          continue;
        }
        const readme = path.join(target, 'README.md');
        const shown = fs.existsSync(readme) ? readme : target;
        files.add(shown);
        if (pageOf(shown) !== target) {
          const href = token.href.replace(/^[^#]*/, relativeUrl(file, pageOf(shown)));
          text = text.replaceAll(`](${token.href})`, `](${href})`);
        }
      }
    }
    fs.mkdirSync(path.join(directory, path.dirname(file)), { recursive: true });
    fs.writeFileSync(path.join(directory, pageOf(file)), text);
  }
  fs.cpSync(path.join(MERMAID, 'dist/mermaid.tiny.js'), path.join(directory, 'mermaid/mermaid.js'));
  fs.cpSync(path.join(MERMAID, 'LICENSE'), path.join(directory, 'mermaid/LICENSE'));
  return [...files].filter((file) => !pages.has(file)).sort();
}

/** @param {string} file */
export function pageOf(file) {
  return file.endsWith('.md') ? file : `${file}.md`;
}

/** @param {string} file */
function markdownOf(file) {
  if (fs.statSync(file).isDirectory()) {
    // Untracked files, such as local secrets, must not be published.
    const tracked = execFileSync('git', ['ls-files', '-z', file], { encoding: 'utf8' }).split('\0').filter(Boolean);
    const items = tracked.map((entry) => `* [\`${path.relative(file, entry)}\`](${relativeUrl(file, entry)})\n`);
    return `# \`${file}\`\n\n${items.join('')}`;
  }
  const text = fs.readFileSync(file, 'utf8');
  const fence = '`'.repeat(10);
  const language = path.extname(file).slice(1) || 'text';
  return file.endsWith('.md') ? text : `# \`${file}\`\n\n${fence}${language}\n${text.trimEnd()}\n${fence}\n`;
}

/**
 * Returns the HTML of a diagram. Mermaid is large, so only the pages with a diagram load it.
 * @param {string} page
 * @param {string} source
 */
function diagram(page, source) {
  const escaped = source.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  const script = relativeUrl(page, 'mermaid/mermaid.js');
  return `<pre class="mermaid">${escaped}</pre>\n<script defer src="${script}"></script>\n`;
}

/**
 * @param {string} page
 * @param {string} target
 */
function relativeUrl(page, target) {
  return encodeURI(path.relative(path.dirname(page), target));
}
