// A line diff by the longest common subsequence.

/** @typedef {{kind: 'same' | 'removed' | 'added', text: string}} Line */
/** @typedef {Line | {kind: 'skipped', count: number}} Row */

/** If the changed parts need a larger table, they are shown as replaced entirely. */
const MAX_CELLS = 16_000_000;
const CONTEXT_LINES = 3;

/**
 * @param {Line['kind']} kind
 * @param {string[]} texts
 * @returns {Line[]}
 */
function lines(kind, texts) {
  return texts.map((text) => ({ kind, text }));
}

/**
 * @param {string[]} before
 * @param {string[]} after
 */
function align(before, after) {
  /** @type {Line[]} */
  const result = [];
  let [i, j] = [0, 0];
  const width = after.length + 1;
  if ((before.length + 1) * width <= MAX_CELLS) {
    // The length of the longest common subsequence of each pair of suffixes.
    const common = new Uint16Array((before.length + 1) * width);
    for (let row = before.length - 1; row >= 0; row--) {
      for (let column = after.length - 1; column >= 0; column--) {
        const cell = row * width + column;
        common[cell] =
          before[row] === after[column]
            ? common[cell + width + 1] + 1
            : Math.max(common[cell + width], common[cell + 1]);
      }
    }
    while (i < before.length && j < after.length) {
      if (before[i] === after[j]) {
        result.push({ kind: 'same', text: before[i++] });
        j++;
      } else if (common[(i + 1) * width + j] >= common[i * width + j + 1]) {
        result.push({ kind: 'removed', text: before[i++] });
      } else {
        result.push({ kind: 'added', text: after[j++] });
      }
    }
  }
  return result.concat(lines('removed', before.slice(i)), lines('added', after.slice(j)));
}

/**
 * Returns the lines of both texts, in order.
 *
 * @param {string} oldText
 * @param {string} newText
 */
export function diff(oldText, newText) {
  const [before, after] = [oldText.split('\n'), newText.split('\n')];
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) {
    tail++;
  }
  return lines('same', before.slice(0, head)).concat(
    align(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    lines('same', before.slice(before.length - tail)),
  );
}

/**
 * Replaces each run of lines that are far from any change with its length.
 *
 * @param {Line[]} all
 */
export function withContext(all) {
  /** @type {Row[]} */
  const rows = [];
  all.forEach((line, i) => {
    const last = rows.at(-1);
    if (all.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some((near) => near.kind !== 'same')) {
      rows.push(line);
    } else if (last?.kind === 'skipped') {
      last.count++;
    } else {
      rows.push({ kind: 'skipped', count: 1 });
    }
  });
  return rows;
}
