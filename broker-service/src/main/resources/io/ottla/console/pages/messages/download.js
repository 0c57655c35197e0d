import { path, request } from '../../core/api.js';
import { mapConcurrently } from './merge.js';
import { toLine } from './record.js';
import { readRecord } from './source.js';

const REVOKE_AFTER_MS = 60_000;

/**
 * Saves data as a file. The type is fixed, so that the browser never displays a record's content as a page.
 *
 * @param {string} name
 * @param {BlobPart[]} parts
 */
export function download(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), REVOKE_AFTER_MS);
}

/**
 * Saves the records of a list as NDJSON. Abridged records are read again in full.
 *
 * @param {import('./source.js').Source} source
 * @param {import('./record.js').Row[]} rows
 */
export async function downloadRows(source, rows) {
  const { headers, body } = await request({ method: 'GET', path: path`/topics/${source.topic}` });
  await body?.cancel();
  const textKeys = headers.get('Key-Format') === 'text';
  const line = async (/** @type {import('./record.js').Row} */ row) =>
    new Blob([toLine(row.abridged ? await readRecord(source, row) : row, textKeys)]);
  download('records.ndjson', await mapConcurrently([...rows], line));
}
