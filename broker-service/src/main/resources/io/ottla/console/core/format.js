// Formats values for display. An unknown value is shown as a dash, never as 0.

const UNKNOWN = '–';
const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

/** @typedef {number | null | undefined} Maybe */

/** @param {Maybe} value */
export function count(value) {
  return value === null || value === undefined ? UNKNOWN : (Math.abs(value) < 100 ? SHORT : WHOLE).format(value);
}

/**
 * @param {number} value
 * @param {string} noun in the singular
 */
export function plural(value, noun) {
  return `${count(value)} ${noun}${value === 1 ? '' : 's'}`;
}

/** @param {Maybe} value */
export function bytes(value) {
  if (value === null || value === undefined) {
    return UNKNOWN;
  }
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${count(value / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @type {[number, string][]} */
const UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1000, 's'],
];

/** @param {Maybe} ms */
export function duration(ms) {
  if (ms === null || ms === undefined) {
    return UNKNOWN;
  }
  const [size, unit] = UNITS.find(([least]) => ms >= least) ?? [1, 'ms'];
  return `${count(ms / size)} ${unit}`;
}

/**
 * Returns the local date and time with milliseconds, such as `2026-11-22 10:00:00.123`, and the zone's offset.
 *
 * @param {number} ms since 1970
 */
export function localTime(ms) {
  const minutes = -new Date(ms).getTimezoneOffset();
  const shifted = new Date(ms + minutes * 60_000);
  if (Number.isNaN(shifted.getTime())) {
    return { text: String(ms), offset: '' };
  }
  const pad = (/** @type {number} */ value) => String(Math.floor(value)).padStart(2, '0');
  return {
    text: shifted.toISOString().slice(0, -1).replace('T', ' '),
    offset: `${minutes < 0 ? '-' : '+'}${pad(Math.abs(minutes) / 60)}:${pad(Math.abs(minutes) % 60)}`,
  };
}

/**
 * Replaces control and bidirectional characters, except tabs and line feeds, with visible marks. Otherwise a user's
 * text could hide or reorder what is shown.
 *
 * @param {string} text
 */
export function visible(text) {
  return text.replace(/(?![\t\n])[\p{Cc}\p{Bidi_Control}\p{Cs}\u200b\u2028\u2029\ufeff]/gu, (character) => {
    const code = character.charCodeAt(0);
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : `⟨U+${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
  });
}
