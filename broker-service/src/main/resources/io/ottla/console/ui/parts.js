// The small building blocks of pages.
import { html, nothing } from 'lit';
import { ApiError } from '../core/api.js';
import { localTime } from '../core/format.js';
import { icon } from './icons.js';

/** @typedef {'ok' | 'warn' | 'bad' | 'info' | 'neutral'} Tone */

/** @type {Partial<Record<Tone, import('./icons.js').IconName>>} */
const TONE_ICONS = { ok: 'check', warn: 'warning', bad: 'close' };

/**
 * A state, shown by icon and text as well as by color.
 *
 * @param {Tone} tone
 * @param {unknown} text
 */
export function badge(tone, text) {
  const name = TONE_ICONS[tone];
  return html`<span class="badge ${tone}">${name ? icon(name) : nothing}${text}</span>`;
}

/**
 * @param {Tone} tone
 * @param {unknown} content
 */
export function callout(tone, content) {
  const name = tone === 'bad' ? 'warning' : TONE_ICONS[tone];
  return html`<div class="callout ${tone}">${name ? icon(name) : nothing}<div class="grow">${content}</div></div>`;
}

/**
 * A titled section.
 *
 * @param {unknown} title
 * @param {unknown} content
 * @param {unknown} [actions]
 */
export function card(title, content, actions) {
  return html`<section class="card">
    <div class="card-head">
      <h2>${title}</h2>
      <div class="row">${actions}</div>
    </div>
    ${content}
  </section>`;
}

/** @param {{label: string, value: unknown, note?: unknown, tone?: Tone}[]} figures */
export function stats(figures) {
  return html`<dl class="stats">
    ${figures.map(
      (one) => html`<div class=${one.tone ?? ''}>
        <dt>${one.label}</dt>
        <dd>${one.value}${one.note ? html`<small>${one.note}</small>` : nothing}</dd>
      </div>`,
    )}
  </dl>`;
}

/** @param {[string, unknown][]} pairs */
export function facts(pairs) {
  return html`<dl class="facts">${pairs.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/**
 * A time in the local zone, with the exact value on hover.
 *
 * @param {number | null | undefined} ms since 1970
 * @param {boolean} short whether to omit the date and the milliseconds
 */
export function time(ms, short = false) {
  if (ms === null || ms === undefined || ms < 0) {
    return '–';
  }
  const { text, offset } = localTime(ms);
  return html`<time title="${text} ${offset} (${ms})">${short ? text.slice(11, 19) : text}</time>`;
}

/** @param {string} text */
async function copy(text) {
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(text);
    return;
  }
  // The clipboard API exists only in a secure context, and many clusters are reached over plain HTTP.
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill, { once: true });
  document.execCommand('copy');
}

/**
 * @param {string} text
 * @param {string} what completes the label "Copy …"
 */
export function copyButton(text, what) {
  const click = async (/** @type {Event} */ event) => {
    const button = /** @type {HTMLElement} */ (event.currentTarget);
    await copy(text);
    button.classList.add('copied');
    setTimeout(() => button.classList.remove('copied'), 1500);
  };
  return html`<button type="button" class="plain copy" aria-label="Copy ${what}" title="Copy" @click=${click}>
    ${icon('copy')}${icon('check')}
  </button>`;
}

/** @param {string} text a shell command */
export function command(text) {
  return html`<div class="command"><pre tabindex="0">${text}</pre>${copyButton(text, 'command')}</div>`;
}

/**
 * Explains why a panel is empty, and offers the next step.
 *
 * @param {string} title
 * @param {unknown} [explanation]
 * @param {unknown} [next]
 */
export function empty(title, explanation, next) {
  return html`<div class="empty">
    <p class="empty-title">${title}</p>
    ${explanation ? html`<p class="muted">${explanation}</p>` : nothing} ${next}
  </div>`;
}

/**
 * @param {Error} error
 * @param {() => void} [retry]
 */
export function failure(error, retry) {
  const response = error instanceof ApiError ? error : undefined;
  if (response?.status === 403) {
    return html`<div class="callout neutral">${icon('lock')}<div class="grow">${error.message}</div></div>`;
  }
  return html`<div class="callout bad" role="alert">
    ${icon('warning')}
    <div class="grow">
      ${error.message} ${response?.code ? html`<small>Error ${response.code} from ${location.host}</small>` : nothing}
    </div>
    ${retry ? html`<button type="button" @click=${retry}>Retry</button>` : nothing}
  </div>`;
}

/**
 * Renders the loading, error and forbidden states of a query, or its value. An outdated value is marked as such.
 *
 * @template T
 * @param {import('../core/query.js').Query<T>} query
 * @param {(value: T) => unknown} render
 */
export function loaded(query, render) {
  const { value, error } = query;
  const gone = error instanceof ApiError && (error.status === 403 || error.status === 404);
  if (value === undefined || gone) {
    return error
      ? failure(error, () => query.refresh())
      : html`<div class="skeleton" role="status" aria-busy="true" aria-label="Loading"><i></i><i></i><i></i></div>`;
  }
  return html`${error ? callout('warn', html`Not updated since ${time(query.loadedAt, true)}. ${error.message}`) : nothing}
  ${render(value)}`;
}

/**
 * Links to the views of one object.
 *
 * @param {string} label
 * @param {{text: string, href: string, current: boolean}[]} links
 */
export function tabs(label, links) {
  return html`<nav class="tabs" aria-label=${label}>
    ${links.map((one) => html`<a href=${one.href} aria-current=${one.current ? 'page' : nothing}>${one.text}</a>`)}
  </nav>`;
}

/**
 * A labelled form control.
 *
 * @param {string} label
 * @param {unknown} control
 * @param {unknown} [hint]
 */
export function field(label, control, hint) {
  return html`<label class="field"><span>${label}</span>${control}${hint ? html`<small>${hint}</small>` : nothing}</label>`;
}

/**
 * A search box that keeps its text in the query parameter `q`. The key `/` moves the focus to it.
 *
 * @param {import('./page.js').Page} page
 * @param {string} label
 */
export function searchBox(page, label) {
  const input = (/** @type {Event} */ event) =>
    page.setParams({ q: /** @type {HTMLInputElement} */ (event.target).value, page: null }, true);
  return html`<input type="search" aria-label=${label} placeholder=${label} .value=${page.param('q')} @input=${input} />`;
}
