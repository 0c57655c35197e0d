import { html } from 'lit';

/**
 * A horizontal bar. It is decorative, so the value must also be shown as text.
 *
 * @param {number | null} value
 * @param {number | null} max
 * @param {import('../../ui/parts.js').Tone | ''} tone
 */
export function bar(value, max, tone = '') {
  const percent = value && max ? Math.min(100, (100 * value) / max) : 0;
  return html`<svg class="bar ${tone}" aria-hidden="true"><rect width="${percent}%" height="100%"></rect></svg>`;
}
