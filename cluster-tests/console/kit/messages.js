// Produces records, and reads what the Messages page shows.
import assert from 'node:assert/strict';
import { api, eventually } from './cluster.js';

export const base64 = (data) => (data === null || data === undefined ? null : Buffer.from(data).toString('base64'));

/** Produces records whose keys and values are strings or bytes. */
export async function produce(topic, records) {
  const encoded = records.map((record) => ({ ...record, key: base64(record.key), value: base64(record.value) }));
  const type = { 'Content-Type': 'application/vnd.kafka.binary.v2+json' };
  const { offsets } = await api('POST', `/topics/${topic}`, { records: encoded }, type);
  assert.deepEqual(
    offsets.filter((result) => result.error_code),
    [],
  );
}

/** Returns the whole numbers from `from` to before `to`. */
export function range(from, to) {
  return Array.from({ length: to - from }, (_, i) => from + i);
}

/** Returns the text of one column of the list, from top to bottom. */
export function column(page, title) {
  return page.evaluate((title) => {
    const index = [...document.querySelectorAll('.records thead th')].findIndex((cell) => cell.textContent === title);
    return [...document.querySelectorAll('.records tbody tr')].map((row) => row.cells[index].textContent.trim());
  }, title);
}

/** Waits until the list has exactly these values. */
export function expectValues(page, values) {
  return eventually(async () => assert.deepEqual(await column(page, 'Value'), values.map(String)));
}
