// Shows the settings of a queue or a subscription, and has the dialogs that create one and change them.
import { html, nothing } from 'lit';
import { get, queryString } from '../../core/api.js';
import { count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { DURATION, withoutUnit, withUnit } from '../../core/units.js';
import { act } from '../../ui/action.js';
import { PlainElement } from '../../ui/element.js';
import { copyButton, facts, field, time } from '../../ui/parts.js';
import { parseTime, timeField, topicLink } from '../groups/parts.js';
import { errorPosition, markedFilter } from '../messages/filter.js';
import { HIDDEN_TOPIC, hrefOf, pathOf } from './kinds.js';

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
  if (type === 'ordering') {
    return queue[name] === 'key' ? 'By key' : 'None';
  }
  if (type === 'headers') {
    return queue.header_names?.join(', ') || 'None';
  }
  if (type === 'durations') {
    // A queue with a single wait has only retry_delay_ms.
    return (queue[name] ?? [queue.retry_delay_ms]).map(durationText).join(', ') || 'None';
  }
  return type === 'duration' ? durationText(queue[name]) : String(queue[name] ?? '');
}

/** @param {string} text has a header on each line; an error never quotes it, because the values are secrets */
function parseHeaders(text) {
  const headers = text.split(/\r?\n/).flatMap((line, i) => {
    const [, name, value] = /^([^\s:]+):(.*)$/.exec(line.trim()) ?? [];
    if (!name && line.trim()) {
      throw new Error(`Line ${i + 1} of the request headers does not have the form Name: value.`);
    }
    return name ? [[name, value.trim()]] : [];
  });
  if (new Set(headers.map(([name]) => name.toLowerCase())).size < headers.length) {
    throw new Error('Two request headers have the same name.');
  }
  return Object.fromEntries(headers);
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
    case 'headers':
      return parseHeaders(text);
    case 'flag':
      return text === 'true';
    case 'number':
      return Number(text);
    default:
      return text;
  }
}

/** The broker rejects a request that would remove one of these settings by omitting it. */
const EXPLICIT_DEFAULTS = { ordering: 'none', filter: null, rate_limit_per_second: null };

/**
 * Returns the request that creates a queue or replaces its settings. Without `headers`, the stored headers are kept.
 *
 * @param {Kind} kind
 * @param {import('./kinds.js').Address} queue
 * @param {Values} values
 * @param {unknown} [start]
 */
function putCall(kind, queue, values, start) {
  const { name, topic, share_group } = queue;
  /** @type {Record<string, any>} */
  const json = {
    topic,
    start,
    ...Object.fromEntries(kind.settings.map((one) => [one.name, parse(one, (values[one.name] ?? '').trim())])),
    dead_letter_topic: values.dead_letter_topic?.trim() || undefined,
    ...(values.remove_headers ? { headers: {} } : {}),
  };
  for (const [setting, value] of Object.entries(EXPLICIT_DEFAULTS)) {
    if (setting in queue) {
      json[setting] ??= value;
    }
  }
  // The body selects one of a share group's queues.
  const path = pathOf(kind, { name }) + queryString({ share_group });
  return { method: 'PUT', path, json, secrets: Object.values(json.headers ?? {}) };
}

/**
 * @param {Setting} setting
 * @param {Values} values
 * @param {Queue} [queue]
 */
function headersControl({ name, label, placeholder, hint }, values, queue) {
  const stored = queue?.header_names?.join(', ');
  const control = html`<textarea name=${name} rows="2" placeholder=${stored ? `Keep ${stored}` : placeholder}
    ?disabled=${Boolean(values.remove_headers)} autocomplete="off" spellcheck="false"></textarea>`;
  return stored
    ? html`${field(label, control, `${hint} They replace all stored headers, and are required for a new URL.`)}
        <label class="check"><input type="checkbox" name="remove_headers" />Remove the stored headers</label>`
    : field(label, control, hint);
}

/**
 * @param {Setting} setting
 * @param {Queue} [queue]
 */
function input(setting, queue) {
  const { name, type, placeholder } = setting;
  switch (type) {
    case 'flag':
      return html`<select name=${name}>
        <option value="">${placeholder}</option>
        <option value="true" ?selected=${queue?.[name] === true}>Yes</option>
        <option value="false" ?selected=${queue?.[name] === false}>No</option>
      </select>`;
    case 'ordering':
      return html`<select name=${name}>
        <option value="">${placeholder}</option>
        <option value="key" ?selected=${queue?.[name] === 'key'}>By key</option>
      </select>`;
    case 'filter': // An input element would remove the line breaks of a stored filter.
      return html`<textarea name=${name} rows="1" placeholder=${placeholder} .value=${queue?.[name] ?? ''}
        autocomplete="off" spellcheck="false"></textarea>`;
    default:
      return html`<input name=${name} type=${type.startsWith('duration') ? 'text' : type}
        value=${queue ? format(setting, queue) : ''} placeholder=${placeholder} ?required=${type === 'url'}
        autocomplete="off" spellcheck="false" />`;
  }
}

/**
 * @param {Kind} kind
 * @param {Values} values
 * @param {Queue} [queue] has the initial values
 */
function controls(kind, values, queue) {
  const control = (/** @type {Setting} */ setting) =>
    setting.type === 'headers'
      ? headersControl(setting, values, queue)
      : field(setting.label, input(setting, queue), setting.hint);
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
function fieldOf(error) {
  if (errorPosition(error) !== undefined) {
    return 'filter';
  }
  const { message } = error;
  const causes = { name: /^The name/, headers: /header/i, url: /URL|destination/i, topic: /topic/i };
  return /^'(\w+)'/.exec(message)?.[1] ?? Object.entries(causes).find(([, pattern]) => pattern.test(message))?.[0];
}

/**
 * @param {Error} error
 * @param {Values} values
 */
function explain(error, values) {
  return markedFilter(values.filter.trim(), error);
}

/**
 * @param {Setting} setting
 * @param {Queue} queue
 */
function fact(setting, queue) {
  const text = visible(format(setting, queue));
  if (text === '') {
    return 'None';
  }
  return setting.type === 'filter'
    ? html`<code class="wrap">${text}</code>`
    : setting.type === 'number'
      ? count(queue[setting.name])
      : text;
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
    ...kind.settings.map((one) => /** @type {[string, unknown]} */ ([one.label, fact(one, queue)])),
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
      ${controls(kind, values)}`,
    call: (values) => {
      const name = values.name?.trim();
      if (!name || name === '.' || name === '..') {
        throw new Error(name ? 'The name must not be "." or "..".' : 'Enter a name.');
      }
      if (existing().some((one) => one.name === name)) {
        throw new Error(`The name ${name} belongs to an existing ${kind.noun}.`);
      }
      const start = values.start === 'time' ? parseTime(values.time) : values.start;
      return putCall(kind, { name, topic: values.topic.trim() }, values, start);
    },
    fieldOf,
    explain,
    done: (queue) => html`Created the ${kind.noun} <a href=${hrefOf(kind, queue)}>${queue.name}</a>.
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
    form: (values) =>
      html`<p class="muted">An empty field selects the default.${ownership}</p>${controls(kind, values, queue)}`,
    call: (values) => putCall(kind, queue, values),
    fieldOf,
    explain,
    done: () => `Saved the settings of ${queue.name}.`,
  });
}
