// Loads, shows and parses the settings of a topic. Their values are always strings.
import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { v3 } from '../../core/session.js';
import { DURATION, SIZE, withoutUnit, withUnit } from '../../core/units.js';

const LARGEST_LONG = '9223372036854775807';

/**
 * @typedef {object} Setting
 * @property {string} name
 * @property {string} value the effective value
 * @property {string} source
 * @property {{value: string, source: string}[]} synonyms the value at each level, in order of precedence
 * @property {string} [warning] why the topic's own value has no effect
 */

/**
 * @param {string} topic
 * @param {AbortSignal} signal
 * @returns {Promise<Setting[]>}
 */
export async function loadSettings(topic, signal) {
  return (await get(v3(path`/topics/${topic}/configs`), signal)).data;
}

/** @param {{source: string}} setting */
export function isOwn(setting) {
  return setting.source === 'DYNAMIC_TOPIC_CONFIG';
}

/** @param {Setting} setting returns the value that applies after a reset */
export function defaultOf(setting) {
  return setting.synonyms.find((one) => !isOwn(one))?.value ?? '';
}

/** @param {string} name */
export function unitsOf(name) {
  return name.endsWith('.ms') ? DURATION : name.endsWith('.bytes') ? SIZE : undefined;
}

/**
 * Converts the user's input to the value for the broker. Throws an Error if its unit is invalid.
 *
 * @param {string} name
 * @param {string} text
 */
export function parseSetting(name, text) {
  const units = unitsOf(name);
  return units ? withoutUnit(text, units) : text.trim();
}

/**
 * The inverse of parseSetting.
 *
 * @param {string} name
 * @param {string} value
 */
export function editable(name, value) {
  const units = unitsOf(name);
  return units ? withUnit(value, units) : value;
}

/**
 * @param {string} name
 * @param {string} value
 */
export function readable(name, value) {
  const unlimited = value === LARGEST_LONG || (value === '-1' && name.startsWith('retention.'));
  return unlimited ? 'No limit' : editable(name, value) || 'Empty';
}

/**
 * Renders a value in a readable form, followed by the exact value if the two differ.
 *
 * @param {string} name
 * @param {string} value
 */
export function settingValue(name, value) {
  const text = readable(name, value);
  return html`${visible(text)} ${text === value || !value ? nothing : html`<code class="muted">${value}</code>`}`;
}
