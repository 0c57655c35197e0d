// Derives the site's navigation from the manual's index. Paths are relative to the root of the repository.
import fs from 'node:fs';
import path from 'node:path';
import { filesBelow, flatten, parse, targetOf } from './pages.js';

const INDEX = 'docs/README.md';

/**
 * Reads the index. Each second-level heading starts a section, and the first link of each list item is a page. A
 * README.md in a subdirectory of the manual lists the pages of that directory.
 * @returns {{summary: string[], pages: Set<string>, problems: string[]}} `summary` has the lines of mdBook's SUMMARY.md
 */
export function readNavigation() {
  const summary = ['[Overview](README.md)', `[All pages](${INDEX})`];
  const pages = new Set(['README.md', INDEX]);
  /** @type {string[]} */
  const problems = [];

  /** @type {(index: string, link: {text: string, href: string}, indent: string) => void} */
  const addPage = (index, { text, href }, indent) => {
    const page = targetOf(index, href);
    if (!page.endsWith('.md') || !fs.existsSync(page) || pages.has(page)) {
      problems.push(`${index}: ${href} ${pages.has(page) ? 'is listed twice' : 'is not a page'}`);
      return;
    }
    pages.add(page);
    summary.push(`${indent}- [${text.charAt(0).toUpperCase()}${text.slice(1)}](${page})`);
    if (/^docs\/.+\/README\.md$/.test(page)) {
      linksOf(parse(page))
        .filter((link) => /^[^/]+\.md$/.test(link.href))
        .forEach((link) => addPage(page, link, `${indent}  `));
    }
  };

  /** @type {(tokens: import('marked').Token[], indent: string) => void} */
  const addBlocks = (tokens, indent) => {
    for (const token of tokens) {
      if (token.type === 'heading' && token.depth === 2) summary.push('', `# ${token.text}`, '');
      for (const item of token.type === 'list' ? token.items : []) {
        const [link] = linksOf(item.tokens.slice(0, 1));
        if (link) addPage(INDEX, link, indent);
        else problems.push(`${INDEX}: the list item "${item.text}" has no link`);
        addBlocks(item.tokens, `${indent}  `);
      }
    }
  };

  addBlocks(parse(INDEX), '');
  for (const page of filesBelow('docs', '.md').map((file) => path.join('docs', file))) {
    if (!pages.has(page)) problems.push(`${page}: the page is not listed in ${INDEX}`);
  }
  return { summary, pages, problems };
}

/**
 * @param {import('marked').Token[]} tokens
 * @returns {{text: string, href: string}[]}
 */
function linksOf(tokens) {
  return flatten(tokens).flatMap((token) => (token.type === 'link' ? { text: token.text, href: token.href } : []));
}
