// Checks the links of the finished site. ManualLinksTest checks the Markdown with the anchors of a Git host instead.
import fs from 'node:fs';
import path from 'node:path';
import { EXTERNAL, filesBelow, targetOf } from './pages.js';

// mdBook escapes `<` in text and puts every attribute in double quotes, so patterns suffice.
const ID = /<\w[^<>]*\sid="([^"]*)"/g;
const REFERENCE = /<(?!base\b)(\w+)[^<>]*\s(?:href|src)="([^"]*)"/g;

/**
 * Reports the links to a missing file or anchor, and the images, scripts and styles from other hosts.
 * @param {string} site the directory of the HTML files
 * @returns {string[]}
 */
export function checkLinks(site) {
  const pages = new Map(
    filesBelow(site, '.html').map((page) => {
      const html = fs.readFileSync(path.join(site, page), 'utf8');
      return [page, { html, anchors: new Set(Array.from(html.matchAll(ID), (match) => match[1])) }];
    }),
  );
  const problems = [];
  for (const [page, { html }] of pages) {
    for (const [, tag, url] of html.matchAll(REFERENCE)) {
      if (EXTERNAL.test(url)) {
        if (tag !== 'a') problems.push(`${page}: ${url} is loaded from another host`);
        continue;
      }
      const target = targetOf(page, url);
      const anchor = url.split('#')[1];
      if (url.startsWith('/') || target.startsWith('..') || !fs.existsSync(path.join(site, target))) {
        problems.push(`${page}: ${url} does not exist`);
      } else if (anchor && !pages.get(target)?.anchors.has(decodeURIComponent(anchor))) {
        problems.push(`${page}: ${url} names a missing heading`);
      }
    }
  }
  return problems;
}
