// The dialogs that change one setting of a topic.
import { html, nothing } from 'lit';
import { path } from '../../core/api.js';
import { v3 } from '../../core/session.js';
import { DURATION, SIZE } from '../../core/units.js';
import { act } from '../../ui/action.js';
import { callout, field } from '../../ui/parts.js';
import { SETTING_DOCS } from './setting-docs.js';
import { defaultOf, editable, parseSetting, readable, settingValue, unitsOf } from './settings.js';

/** @typedef {import('./settings.js').Setting} Setting */

/** @param {string} name renders the setting's description, in which backticks enclose code */
export function documentation(name) {
  return SETTING_DOCS[name]?.description.split('`').map((part, i) => (i % 2 ? html`<code>${part}</code>` : part));
}

/**
 * Returns whether a change can make brokers delete records that they retain now.
 *
 * @param {Setting} setting
 * @param {string} next
 */
function losesRecords({ name, value }, next) {
  if (name === 'cleanup.policy') {
    return next.split(',').some((policy) => !value.includes(policy));
  }
  return name.startsWith('retention.') && /^\d+$/.test(next) && (value === '-1' || BigInt(next) < BigInt(value));
}

/**
 * @param {Setting} setting
 * @param {string} next
 */
function difference(setting, next) {
  return html`<dl class="difference">
      <div class="bad"><dt>Current value</dt><dd>${settingValue(setting.name, setting.value)}</dd></div>
      <div class="ok"><dt>New value</dt><dd>${settingValue(setting.name, next)}</dd></div>
    </dl>
    ${losesRecords(setting, next) ? callout('warn', 'After this change, brokers may permanently delete records that they retain now.') : nothing}`;
}

/** @param {Setting} setting */
function control({ name, value }) {
  const docs = SETTING_DOCS[name];
  if (docs?.choices.length) {
    const options = [...new Set([...docs.choices, value])].map(
      (one) => html`<option value=${one} ?selected=${one === value}>${readable(name, one)}</option>`,
    );
    return field('Value', html`<select name="value">${options}</select>`);
  }
  const units = unitsOf(name);
  const example = units === DURATION ? '30s, 12h or 7d' : units === SIZE ? '512KiB or 1GiB' : undefined;
  return field(
    'Value',
    html`<input name="value" value=${editable(name, value)} required autocomplete="off" spellcheck="false" />`,
    html`${docs ? `Must be ${docs.values}.` : nothing} ${example ? `You can use a unit, as in ${example}.` : nothing}`,
  );
}

/**
 * @param {string} topic
 * @param {Setting} setting
 */
export function editSetting(topic, setting) {
  const { name } = setting;
  const parsed = (/** @type {Record<string, string>} */ values) => parseSetting(name, values.value ?? setting.value);
  const preview = (/** @type {Record<string, string>} */ values) => {
    try {
      return difference(setting, parsed(values));
    } catch {
      return nothing; // The dialog shows the error in place of the curl command.
    }
  };
  return act({
    title: `Edit ${name}`,
    submit: 'Save',
    form: (values) => html`<p class="muted">${documentation(name)}</p>${control(setting)}${preview(values)}`,
    call: (values) => ({
      method: 'PUT',
      path: v3(path`/topics/${topic}/configs/${name}`),
      json: { value: parsed(values) },
    }),
    fieldOf: () => 'value',
    done: (_, values) => `Set ${name} of ${topic} to ${readable(name, parsed(values))}.`,
  });
}

/**
 * @param {string} topic
 * @param {Setting} setting
 */
export function resetSetting(topic, setting) {
  return act({
    title: `Reset ${setting.name}`,
    submit: 'Reset to default',
    form: () => html`<p class="muted">The topic then uses the default, and follows later changes of the default.</p>
      ${difference(setting, defaultOf(setting))}`,
    call: () => ({ method: 'DELETE', path: v3(path`/topics/${topic}/configs/${setting.name}`) }),
    done: () => `Reset ${setting.name} of ${topic} to its default.`,
  });
}
