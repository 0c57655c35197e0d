// Shows the settings of a queue or a subscription, and has the dialogs that create one and change them.
import { html, nothing } from 'lit';
import { get } from '../../core/api.js';
import { count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { DURATION, withoutUnit, withUnit } from '../../core/units.js';
import { act } from '../../ui/action.js';
import { PlainElement } from '../../ui/element.js';
import { copyButton, facts, field, time } from '../../ui/parts.js';
import { parseTime, timeField, topicLink } from '../groups/parts.js';
import { HIDDEN_TOPIC, pathOf } from './kinds.js';

/** @typedef {import('./kinds.js').Kind} Kind */
/** @typedef {import('./kinds.js').Queue} Queue */
/** @typedef {import('./kinds.js').Setting} Setting */
/** @typedef {import('../../ui/action.js').Values} Values */

/** Suggests topic names to the controls with `list="topic-names"`. A failure only leaves the list empty. */
class TopicNames extends PlainElement {
  /** @type {Query<string[]>} */
  #names = new Query(this, (signal) => get('/topics', signal));

  render() {
    const names = (this.#names.value ?? []).filter((name) => !name.startsWith('__'));
    return html`<datalist id="topic-names">${names.map((name) => html`<option value=${name}></option>`)}</datalist>`;
  }
}
customElements.define('ot-topic-names', TopicNames);

/** @param {string} text a time such as `30 s`; returns milliseconds */
export function parseDuration(text) {
  const ms = withoutUnit(text, DURATION);
  if (!/^\d+$/.test(ms)) {
    throw new Error(`"${text.trim()}" is not a duration. Enter a number and a unit, such as 30 s.`);
  }
  return Number(ms);
}

/** @param {number} ms */
function durationText(ms) {
  return ms === 0 ? '0 s' : ms % 1000 === 0 ? withUnit(String(ms), DURATION) : `${ms} ms`;
}

/**
 * @param {Setting} setting
 * @param {Queue} queue
 * @returns {string} the setting's value as text that `parse` accepts
 */
function format({ name, type, placeholder }, queue) {
  if (type === 'flag') {
    return queue[name] === undefined ? placeholder : queue[name] ? 'Yes' : 'No';
  }
  if (type === 'durations') {
    // A queue with a single wait has only retry_delay_ms.
    return (queue[name] ?? [queue.retry_delay_ms]).map(durationText).join(', ') || 'None';
  }
  return type === 'duration' ? durationText(queue[name]) : String(queue[name]);
}

/**
 * @param {Setting} setting
 * @param {string} text
 * @returns {unknown} undefined selects the default
 */
function parse({ type }, text) {
  if (text === '') {
    return undefined;
  }
  switch (type) {
    case 'durations':
      return text.toLowerCase() === 'none' ? [] : text.split(',').map(parseDuration);
    case 'duration':
      return parseDuration(text);
    case 'flag':
      return text === 'true';
    case 'number':
      return Number(text);
    default:
      return text;
  }
}

/**
 * @param {Kind} kind
 * @param {Values} values
 */
function settingsOf(kind, values) {
  return {
    ...Object.fromEntries(kind.settings.map((one) => [one.name, parse(one, (values[one.name] ?? '').trim())])),
    dead_letter_topic: values.dead_letter_topic?.trim() || undefined,
  };
}

/**
 * @param {Kind} kind
 * @param {Queue} [queue] has the initial values
 */
function controls(kind, queue) {
  const flag = (/** @type {Setting} */ { name, placeholder }) => html`<select name=${name}>
    <option value="">${placeholder}</option>
    <option value="true" ?selected=${queue?.[name] === true}>Yes</option>
    <option value="false" ?selected=${queue?.[name] === false}>No</option>
  </select>`;
  const control = (/** @type {Setting} */ setting) =>
    field(
      setting.label,
      setting.type === 'flag'
        ? flag(setting)
        : html`<input name=${setting.name} type=${setting.type.startsWith('duration') ? 'text' : setting.type}
        value=${queue ? format(setting, queue) : ''} placeholder=${setting.placeholder} ?required=${setting.type === 'url'}
        autocomplete="off" spellcheck="false" />`,
      setting.hint,
    );
  const isShort = (/** @type {Setting} */ setting) => setting.type === 'number' || setting.type === 'duration';
  return html`${kind.settings.filter((one) => !isShort(one)).map(control)}
    <div class="fields">${kind.settings.filter(isShort).map(control)}</div>
    ${field(
      'Dead-letter topic',
      html`<input name="dead_letter_topic" list="topic-names" value=${queue?.dead_letter_topic ?? ''} placeholder="None"
        autocomplete="off" spellcheck="false" />`,
      'An existing topic that receives a copy of each dead record. Without one, dead records are only counted.',
    )}
    <ot-topic-names hidden></ot-topic-names>`;
}

/** @param {Error} error returns the control that the broker's message is about */
function fieldOf({ message }) {
  const causes = { name: /^The name/, url: /URL|destination/i, topic: /topic/i };
  return /^'(\w+)'/.exec(message)?.[1] ?? Object.entries(causes).find(([, pattern]) => pattern.test(message))?.[0];
}

/** @param {string} secret which the broker returns only once */
export function secretNotice(secret) {
  return html`Copy the signing secret now. It is not shown again.
    <div class="row"><code class="secret wrap">${secret}</code>${copyButton(secret, 'secret')}</div>`;
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function settingFacts(kind, queue) {
  const start = typeof queue.start === 'number' ? time(queue.start) : `The ${queue.start} offset`;
  const letters = queue.dead_letter_topic;
  return facts([
    ['Topic', topicLink(queue.topic)],
    ['Started at', start],
    ...kind.settings.map(
      (one) =>
        /** @type {[string, unknown]} */ ([
          one.label,
          one.type === 'number' ? count(queue[one.name]) : visible(format(one, queue)),
        ]),
    ),
    ['Dead-letter topic', letters === HIDDEN_TOPIC ? 'Hidden' : letters ? topicLink(letters) : 'None'],
    ...(queue.owner ? [/** @type {[string, unknown]} */ (['Owner', visible(queue.owner)])] : []),
  ]);
}

/**
 * @param {Kind} kind
 * @param {() => Queue[]} existing the request would replace the settings of one with the same name
 */
export function create(kind, existing) {
  return act({
    title: `Create a ${kind.noun}`,
    submit: `Create ${kind.noun}`,
    wide: true,
    form: (values) => html`<div class="fields">
        ${field('Name', html`<input name="name" required autocomplete="off" spellcheck="false" />`)}
        ${field('Topic', html`<input name="topic" list="topic-names" required autocomplete="off" spellcheck="false" />`)}
        ${field(
          'Start at',
          html`<select name="start">
            <option value="earliest">Earliest offset</option>
            <option value="latest">Latest offset</option>
            <option value="time">A time</option>
          </select>`,
        )}
        ${values.start === 'time' ? timeField() : nothing}
      </div>
      ${controls(kind)}`,
    call: (values) => {
      const name = values.name?.trim();
      if (!name || name === '.' || name === '..') {
        throw new Error(name ? 'The name must not be "." or "..".' : 'Enter a name.');
      }
      if (existing().some((one) => one.name === name)) {
        throw new Error(`The name ${name} belongs to an existing ${kind.noun}.`);
      }
      const start = values.start === 'time' ? parseTime(values.time) : values.start;
      const json = { topic: values.topic.trim(), start, ...settingsOf(kind, values) };
      return { method: 'PUT', path: `/${pathOf(kind, name)}`, json };
    },
    fieldOf,
    done: (queue) => html`Created the ${kind.noun} <a href=${pathOf(kind, queue.name)}>${queue.name}</a>.
      ${queue.dead_letter_topic ? nothing : 'It has no dead-letter topic, so its dead records cannot be redriven.'}
      ${queue.secret ? secretNotice(queue.secret) : nothing}`,
  });
}

/**
 * @param {Kind} kind
 * @param {Queue} queue
 */
export function editSettings(kind, queue) {
  const ownership = queue.owner || queue.needs_owner ? ' Saving makes you the owner.' : '';
  return act({
    title: `Edit the settings of ${queue.name}`,
    submit: 'Save settings',
    wide: true,
    form: () => html`<p class="muted">An empty field selects the default.${ownership}</p>${controls(kind, queue)}`,
    call: (values) => ({
      method: 'PUT',
      path: `/${pathOf(kind, queue.name)}`,
      json: { topic: queue.topic, ...settingsOf(kind, values) },
    }),
    fieldOf,
    done: () => `Saved the settings of ${queue.name}.`,
  });
}
