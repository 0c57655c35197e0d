// Finds the consumer groups, queues and subscriptions that read a topic.
import { ApiError, get, path, queryString } from '../../core/api.js';
import { v3 } from '../../core/session.js';
import { hrefOf, QUEUE, SUBSCRIPTION } from '../queues/kinds.js';

const GROUPS_PER_LOAD = 50;
const CONCURRENT_REQUESTS = 3;

/**
 * @typedef {object} Reader
 * @property {string} name
 * @property {string} kind
 * @property {string} href
 * @property {number | null} backlog the lag of a group, or the unsettled records of a queue
 */

/**
 * @param {string} topic
 * @param {'queues' | 'subscriptions'} collection
 * @param {AbortSignal} signal
 * @returns {Promise<Reader[]>}
 */
async function queues(topic, collection, signal) {
  /** @type {import('../queues/kinds.js').Queue[]} */
  const all = (await get(`/${collection}`, signal))[collection];
  return all
    .filter((one) => one.topic === topic)
    .map(({ name, counts, share_group }) => ({
      name,
      kind: collection === 'queues' ? 'Queue' : 'Subscription',
      href: hrefOf(collection === 'queues' ? QUEUE : SUBSCRIPTION, { name, topic, share_group }),
      backlog: counts && counts.available + counts.leased + counts.delayed + (counts.waiting_for_key ?? 0),
    }));
}

/**
 * Returns the names of a topic's ordered queues and subscriptions, as far as they can be listed.
 *
 * @param {string} topic
 */
export async function orderedQueues(topic) {
  const lists = await Promise.allSettled(['queues', 'subscriptions'].map(async (one) => (await get(`/${one}`))[one]));
  /** @type {import('../queues/kinds.js').Queue[]} */
  const all = lists.flatMap((list) => (list.status === 'fulfilled' ? list.value : []));
  return all.filter((one) => one.topic === topic && one.ordering === 'key').map((one) => one.name);
}

/**
 * @param {string} topic
 * @param {string} name
 * @param {AbortSignal} signal
 * @returns {Promise<Reader | undefined>}
 */
async function group(topic, name, signal) {
  /** @type {{data: {topic_name: string, lag: number | null}[]}} */
  const { data } = await get(v3(path`/consumer-groups/${name}/lags`), signal).catch((error) => {
    if (error instanceof ApiError && (error.status === 403 || error.status === 404)) {
      return { data: [] }; // The group was deleted, or the permission was revoked, after the listing.
    }
    throw error;
  });
  const lags = data.filter((one) => one.topic_name === topic).map((one) => one.lag);
  const backlog = lags.reduce((sum, lag) => (sum === null || lag === null ? null : sum + lag), 0);
  return lags.length > 0
    ? { name, kind: 'Consumer group', href: `group${queryString({ id: name })}`, backlog }
    : undefined;
}

/**
 * The API cannot list groups by topic, so each group takes a request. To bound the work, a load checks the known
 * readers and a batch of the other groups, starting with those that it has not checked for the longest time.
 */
export class ReaderSearch {
  /** Whether the next load checks all groups. */
  exhaustive = false;
  #loads = 0;
  /** @type {Map<string, {load: number, reader: Reader | undefined}>} */
  #checked = new Map();

  /**
   * @param {string} topic
   * @param {AbortSignal} signal
   * @returns {Promise<{readers: Reader[], unchecked: number}>}
   */
  async load(topic, signal) {
    /** @type {[{data: {consumer_group_id: string}[]}, Reader[], Reader[]]} */
    const [listing, ...others] = await Promise.all([
      get(v3('/consumer-groups'), signal),
      queues(topic, 'queues', signal),
      queues(topic, 'subscriptions', signal),
    ]);
    const names = listing.data.map((one) => one.consumer_group_id);
    const checked = new Map(names.map((name) => [name, this.#checked.get(name) ?? { load: 0, reader: undefined }]));
    this.#checked = checked;
    const load = ++this.#loads;
    const batch = (/** @type {boolean} */ reading) =>
      [...checked]
        .filter(([, state]) => (state.reader !== undefined) === reading)
        .sort(([, a], [, b]) => a.load - b.load)
        .slice(0, this.exhaustive ? undefined : GROUPS_PER_LOAD)
        .map(([name]) => name);
    const pending = [...batch(true), ...batch(false)];
    this.exhaustive = false;
    const work = async () => {
      for (let name = pending.shift(); name !== undefined; name = pending.shift()) {
        checked.set(name, { load, reader: await group(topic, name, signal) });
      }
    };
    await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, work));
    const states = [...checked.values()];
    return {
      readers: [...states.flatMap((state) => state.reader ?? []), ...others.flat()],
      unchecked: states.filter((state) => state.load === 0).length,
    };
  }
}
