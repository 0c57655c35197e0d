// Finds and parses pages, and resolves their links.
import fs from 'node:fs';
import path from 'node:path';
import { marked } from 'marked';

/** Matches a URL with a scheme or a host. */
export const EXTERNAL = /^([a-z][a-z\d+.-]*:|\/\/)/i;

/**
 * Returns the tokens and their descendants in the order of the text.
 * @param {import('marked').Token[]} tokens
 */
export function flatten(tokens) {
  /** @type {import('marked').Token[]} */
  const all = [];
  marked.walkTokens(tokens, (token) => void all.push(token));
  return all;
}

/** @param {string} file */
export function parse(file) {
  return marked.lexer(fs.readFileSync(file, 'utf8'));
}

/**
 * Returns the file that a relative link on a page refers to.
 * @param {string} page
 * @param {string} href
 */
export function targetOf(page, href) {
  const file = decodeURIComponent(href.replace(/[?#].*/, ''));
  return file ? path.join(path.dirname(page), file, '.') : page;
}

/**
 * Returns the paths, relative to a directory, of the files below it that have the extension.
 * @param {string} directory
 * @param {string} extension
 */
export function filesBelow(directory, extension) {
  return fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith(extension));
}
