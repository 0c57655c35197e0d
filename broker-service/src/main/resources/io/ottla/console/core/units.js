// Converts between amounts with a unit, such as 7d or 1GiB, and exact integers. A setting can exceed 2^53.

/**
 * @typedef {object} Units
 * @property {[string, bigint][]} shown the units for display, the largest first
 * @property {[string, bigint][]} aliases further units that input may have
 */

/** In milliseconds. @type {Units} */
export const DURATION = {
  shown: [
    ['d', 86_400_000n],
    ['h', 3_600_000n],
    ['min', 60_000n],
    ['s', 1000n],
    ['ms', 1n],
  ],
  aliases: [['m', 60_000n]],
};

/** In bytes. @type {Units} */
export const SIZE = {
  shown: [
    ['TiB', 1n << 40n],
    ['GiB', 1n << 30n],
    ['MiB', 1n << 20n],
    ['KiB', 1n << 10n],
    ['B', 1n],
  ],
  aliases: [
    ['TB', 10n ** 12n],
    ['GB', 10n ** 9n],
    ['MB', 10n ** 6n],
    ['KB', 10n ** 3n],
  ],
};

/**
 * Returns the integer for an amount with a unit. Other text is returned as it is, for the broker to validate.
 *
 * @param {string} text
 * @param {Units} units
 */
export function withoutUnit(text, units) {
  const amount = text.trim();
  const [, whole, fraction = '', name] = /^(\d+)(?:\.(\d+))?\s*([a-z]+)$/i.exec(amount) ?? [];
  if (name === undefined) {
    return amount;
  }
  const unit = [...units.shown, ...units.aliases].find(([one]) => one.toLowerCase() === name.toLowerCase());
  if (!unit) {
    throw new Error(`The unit "${name}" is unknown. Use one of ${units.shown.map(([one]) => one).join(', ')}.`);
  }
  const scaled = BigInt(whole + fraction) * unit[1];
  const divisor = 10n ** BigInt(fraction.length);
  if (scaled % divisor !== 0n) {
    throw new Error(`${amount} is not a whole number of ${units.shown.at(-1)?.[0]}.`);
  }
  return String(scaled / divisor);
}

/**
 * Returns a positive integer in the largest unit that divides it. Other text is returned as it is.
 *
 * @param {string} text
 * @param {Units} units
 */
export function withUnit(text, units) {
  const unit = /^[1-9]\d*$/.test(text) && units.shown.find(([, size]) => size > 1n && BigInt(text) % size === 0n);
  return unit ? `${BigInt(text) / unit[1]} ${unit[0]}` : text;
}
