import { html } from 'lit';
import { plural } from '../core/format.js';
import { announce } from './notices.js';
import { card, time } from './parts.js';

/** @typedef {import('./partition-map.js').Partition} Partition */

const MAX_CHANGES = 100;

/** @param {number[]} ids */
function listed(ids) {
  return ids.toSorted((a, b) => a - b).join(', ') || 'none';
}

/**
 * @param {Partition} before
 * @param {Partition} after
 * @returns {string[]} a phrase for each difference
 */
function differences(before, after) {
  const phrases = [];
  if (before.leader !== after.leader) {
    phrases.push(
      after.leader === null
        ? `lost its leader, broker ${before.leader}`
        : before.leader === null
          ? `broker ${after.leader} became the leader`
          : `leader changed from broker ${before.leader} to ${after.leader}`,
    );
  }
  if (listed(before.isr) !== listed(after.isr)) {
    const growth = after.isr.length - before.isr.length;
    const verb = growth < 0 ? 'shrank' : growth > 0 ? 'expanded' : 'changed';
    phrases.push(`ISR ${verb} from ${listed(before.isr)} to ${listed(after.isr)}`);
  }
  if (listed(before.replicas) !== listed(after.replicas)) {
    phrases.push(`replicas changed from ${listed(before.replicas)} to ${listed(after.replicas)}`);
  }
  return phrases;
}

/** A reactive controller that records how the partitions of a map change, and announces each change once. */
export class PartitionTrace {
  /** The latest first. @type {{at: number, text: string}[]} */
  #changes = [];
  /** @type {Map<string, Partition>} */
  #known = new Map();
  #partitions;
  #name;

  /**
   * @param {import('lit').ReactiveControllerHost} host
   * @param {() => Partition[] | undefined} partitions
   * @param {(partition: Partition) => string} name
   */
  constructor(host, partitions, name) {
    this.#partitions = partitions;
    this.#name = name;
    host.addController(this);
  }

  hostUpdate() {
    const current = new Map((this.#partitions() ?? []).map((one) => [this.#name(one), one]));
    const texts = [...current].flatMap(([name, after]) => {
      const before = this.#known.get(name) ?? after;
      const phrases = before === after ? [] : differences(before, after);
      return phrases.length > 0 ? [`${name}: ${phrases.join('; ')}.`] : [];
    });
    this.#known = current;
    if (texts.length > 0) {
      this.#changes = [...texts.map((text) => ({ at: Date.now(), text })), ...this.#changes].slice(0, MAX_CHANGES);
      announce(texts.length === 1 ? texts[0] : `${texts[0]} ${plural(texts.length - 1, 'other partition')} changed.`);
    }
  }

  render() {
    return card(
      'Changes',
      this.#changes.length === 0
        ? html`<p class="muted">Leader and ISR changes appear here while this page is open.</p>`
        : html`<ol class="timeline scrolls" tabindex="0" aria-label="Changes">
            ${this.#changes.map((one) => html`<li>${time(one.at, true)}<span>${one.text}</span></li>`)}
          </ol>`,
    );
  }
}
