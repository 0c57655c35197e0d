// The controls above the list of messages. They only change the URL, from which the list takes its state.
import { html, nothing } from 'lit';
import { localTime } from '../../core/format.js';
import { field } from '../../ui/parts.js';
import { DECODERS } from './decoders.js';

/** @typedef {import('./list.js').default} MessagesPage */

export const LIMITS = [25, 50, 100, 500];
/** Removes the query parameters that select a later page. */
export const FIRST_PAGE = { before: null, after: null, cursor: null };

const STARTS = { latest: 'Latest', earliest: 'Earliest', offset: 'Offset', time: 'Time' };
/** @type {[string, string][]} */
const ISOLATIONS = [
  ['', 'Committed'],
  ['read_uncommitted', 'Uncommitted'],
];
const DEFAULT_AGE_MS = 15 * 60_000;

/** @param {Event} event */
const valueOf = (event) => /** @type {HTMLInputElement} */ (event.target).value;

/** @param {number} ms */
const isoTime = (ms) => new Date(ms).toISOString().replace('.000Z', 'Z');

/**
 * Returns the filter of the URL. The query parameters `key` and `h.NAME` are short forms of terms.
 *
 * @param {URLSearchParams} parameters
 */
export function filterOf(parameters) {
  const terms = [...parameters]
    .filter(([name]) => name === 'key' || name.startsWith('h.'))
    .map(
      ([name, value]) =>
        `${name === 'key' ? name : `header.${JSON.stringify(name.slice(2))}`} = ${JSON.stringify(value)}`,
    );
  return [parameters.get('q')?.trim(), ...terms].filter(Boolean).join(' and ');
}

/** Removes the query parameters that make up the filter. */
export function noFilter() {
  const names = [...new URLSearchParams(location.search).keys()].filter((name) => /^(q$|key$|h\.)/.test(name));
  return Object.fromEntries(names.map((name) => [name, null]));
}

/**
 * @param {string} label
 * @param {[string, string][]} options values and their texts
 * @param {string} current
 * @param {(value: string) => void} change
 */
function choice(label, options, current, change) {
  return field(
    label,
    html`<select aria-label=${label} @change=${(/** @type {Event} */ event) => change(valueOf(event))}>
      ${options.map(([value, text]) => html`<option value=${value} .selected=${value === current}>${text}</option>`)}
    </select>`,
  );
}

/**
 * @param {number | undefined} ms
 * @param {(time: string) => void} change receives an ISO-8601 time, or an empty string
 */
function timeInput(ms, change) {
  const changed = (/** @type {Event} */ event) => {
    const { value, validity } = /** @type {HTMLInputElement} */ (event.target);
    // While a year is being typed, it is a valid time long before 1970.
    if (Date.parse(value) > 0 || (value === '' && !validity.badInput)) {
      change(value && isoTime(Date.parse(value)));
    }
  };
  const text = ms === undefined ? '' : localTime(ms).text.slice(0, 19).replace(' ', 'T');
  return html`<input type="datetime-local" step="1" .value=${text} @change=${changed} />`;
}

/** @param {MessagesPage} page */
function displayControls(page) {
  /** @type {[string, string][]} */
  const decoders = [['', 'Automatic']];
  DECODERS.forEach(({ name, label }) => decoders.push([name, label]));
  const decoder = (/** @type {string} */ label, /** @type {string} */ parameter) =>
    choice(label, decoders, page.param(parameter), (name) => page.setParams({ [parameter]: name }));
  return html`${decoder('Key decoder', 'key_as')} ${decoder('Value decoder', 'value_as')}
  ${field(
    'Columns',
    html`<input class="mono paths" autocomplete="off" spellcheck="false" placeholder="status, order.id" .value=${page.param('columns')}
      @change=${(/** @type {Event} */ event) => page.setParams({ columns: valueOf(event).trim() })} />`,
  )}`;
}

/** @param {MessagesPage} page */
function startControls(page) {
  const { kind, value } = page.start ?? { kind: 'latest', value: 0 };
  const go = (/** @type {string} */ from) => page.setParams({ ...FIRST_PAGE, follow: null, from });
  /** @type {Record<string, string>} */
  const defaults = {
    latest: '',
    earliest: 'earliest',
    offset: '0',
    time: isoTime(Math.floor((Date.now() - DEFAULT_AGE_MS) / 60_000) * 60_000),
  };
  const setOffset = (/** @type {Event} */ event) => /^-?\d+$/.test(valueOf(event)) && go(valueOf(event));
  const offset = html`<input type="number" class="offset" title="A negative number counts from the end of each partition."
    .value=${String(value)} @change=${setOffset} />`;
  const time = timeInput(value, (from) => from && go(from));
  return html`${choice('Start', Object.entries(STARTS), kind, (name) => go(defaults[name]))}
  ${kind === 'offset' ? field('First offset', offset) : kind === 'time' ? field('Local time', time) : nothing}`;
}

/**
 * @param {MessagesPage} page
 * @param {boolean} invalid whether the broker has rejected the filter
 */
export function toolbar(page, invalid) {
  const search = (/** @type {string} */ text, /** @type {string} */ q) => {
    if (text === page.param('text') && q === page.filter && !page.param('cursor')) {
      page.reload();
    } else {
      page.setParams({ ...FIRST_PAGE, ...noFilter(), text, q });
    }
  };
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    const form = new FormData(/** @type {HTMLFormElement} */ (event.target));
    search(String(form.get('text')).trim(), String(form.get('q')).trim());
  };
  const until = timeInput(page.until, (time) => page.setParams({ ...FIRST_PAGE, until: time }));
  const partitions = Array.from({ length: page.description.value?.partitions_count ?? 0 }, (_, i) => String(i));
  const pair = (/** @type {string | number} */ one) => /** @type {[string, string]} */ ([String(one), String(one)]);
  return html`<div class="message-tools">
    <form role="search" @submit=${submit}>
      ${field(
        'Find text',
        html`<input type="search" name="text" autocomplete="off" spellcheck="false" .value=${page.param('text')}
          placeholder="In keys, values and headers"
          @input=${(/** @type {Event} */ event) => valueOf(event) === '' && page.param('text') && search('', page.filter)} />`,
      )}
      ${field(
        'Filter',
        html`<input type="search" name="q" class="mono" autocomplete="off" spellcheck="false" .value=${page.filter}
          placeholder=${'key = "user-7" and value.amount > 10'} aria-invalid=${invalid}
          aria-describedby=${invalid ? 'filter-error' : nothing}
          @input=${(/** @type {Event} */ event) => valueOf(event) === '' && page.filter && search(page.param('text'), '')} />`,
      )}
      <button>${page.mode === 'tail' ? 'Apply' : 'Search'}</button>
    </form>
    ${startControls(page)} ${page.mode !== 'tail' ? field('Before', until) : nothing}
    ${choice('Partition', [['', 'All'], ...partitions.map(pair)], page.param('p'), (p) => page.setParams({ ...FIRST_PAGE, p }))}
    ${choice('Rows', [...new Set([...LIMITS, page.limit])].map(pair), String(page.limit), (limit) => page.setParams({ limit }))}
    ${choice('Isolation', ISOLATIONS, page.param('isolation'), (isolation) => page.setParams({ ...FIRST_PAGE, isolation }))}
    <div class="message-tools display">${displayControls(page)}</div>
  </div>`;
}
