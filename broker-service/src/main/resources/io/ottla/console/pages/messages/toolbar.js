// The controls above the list of messages. They only change the URL, from which the list takes its state.
import { html, nothing } from 'lit';
import { localTime } from '../../core/format.js';
import { field } from '../../ui/parts.js';

/** @typedef {import('./list.js').default} MessagesPage */

export const LIMITS = [25, 50, 100, 500];
/** Removes the query parameters that select a later page. */
export const FIRST_PAGE = { before: null, after: null, cursor: null };

const STARTS = { latest: 'Latest', earliest: 'Earliest', offset: 'Offset', time: 'Time' };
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
  // While a year is being typed, it is a valid time long before 1970.
  const setTime = (/** @type {Event} */ event) =>
    Date.parse(valueOf(event)) > 0 && go(isoTime(Date.parse(valueOf(event))));
  const starts = Object.entries(STARTS).filter(([name]) => name !== 'latest' || page.mode !== 'search');
  const offset = html`<input type="number" class="offset" title="A negative number counts from the end of each partition."
    .value=${String(value)} @change=${setOffset} />`;
  const time = html`<input type="datetime-local" step="1" .value=${localTime(value).text.slice(0, 19).replace(' ', 'T')}
    @change=${setTime} />`;
  return html`${choice('Start', starts, kind, (name) => go(defaults[name]))}
  ${kind === 'offset' ? field('First offset', offset) : kind === 'time' ? field('Local time', time) : nothing}`;
}

/**
 * @param {MessagesPage} page
 * @param {boolean} invalid whether the broker has rejected the filter
 */
export function toolbar(page, invalid) {
  const search = (/** @type {string} */ q) => {
    if (q.trim() === page.filter) {
      page.reload();
    } else {
      page.setParams({ ...FIRST_PAGE, ...noFilter(), q: q.trim() });
    }
  };
  const submit = (/** @type {SubmitEvent} */ event) => {
    event.preventDefault();
    search(String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get('q')));
  };
  const partitions = Array.from({ length: page.description.value?.partitions_count ?? 0 }, (_, i) => String(i));
  const pair = (/** @type {string | number} */ one) => /** @type {[string, string]} */ ([String(one), String(one)]);
  return html`<div class="message-tools">
    <form role="search" @submit=${submit}>
      ${field(
        'Filter',
        html`<input type="search" name="q" class="mono" autocomplete="off" spellcheck="false" .value=${page.filter}
          placeholder=${'Text, or terms such as key = "user-7" and value.amount > 10'} aria-invalid=${invalid}
          aria-describedby=${invalid ? 'filter-error' : nothing}
          @input=${(/** @type {Event} */ event) => valueOf(event) === '' && page.filter && search('')} />`,
      )}
      <button>${page.mode === 'tail' ? 'Apply' : 'Search'}</button>
    </form>
    ${startControls(page)}
    ${choice('Partition', [['', 'All'], ...partitions.map(pair)], page.param('p'), (p) => page.setParams({ ...FIRST_PAGE, p }))}
    ${choice('Rows', [...new Set([...LIMITS, page.limit])].map(pair), String(page.limit), (limit) => page.setParams({ limit }))}
  </div>`;
}
