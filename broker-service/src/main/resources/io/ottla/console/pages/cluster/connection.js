// The addresses with which clients connect.
import { html } from 'lit';
import { apiUrl } from '../../core/api.js';
import { count } from '../../core/format.js';
import { session } from '../../core/session.js';
import { card, copyButton, facts } from '../../ui/parts.js';

/** @typedef {{version: string, metadata_level: number, kafka_listeners: Record<string, string>}} Connection */

/**
 * @param {string} name
 * @param {string} value
 * @returns {[string, unknown]}
 */
function copyable(name, value) {
  return [name, html`<span class="copyable"><span class="mono">${value}</span>${copyButton(value, name)}</span>`];
}

/** @param {Connection} overview */
export function connectionCard({ version, metadata_level: level, kafka_listeners: listeners }) {
  const kafka = Object.entries(listeners).map(([name, servers], _, all) =>
    copyable(all.length > 1 ? `bootstrap.servers (${name})` : 'bootstrap.servers', servers),
  );
  if (kafka.length === 0) {
    kafka.push(['bootstrap.servers', 'No broker has a Kafka listener.']);
  }
  return card(
    'Connection',
    facts([
      copyable('REST API', apiUrl('/').replace(/\/$/, '')),
      ...kafka,
      ['Authentication', session.me.login.join(', ') || 'None'],
      ['Version', `${version}, metadata level ${count(level)}`],
    ]),
  );
}
