// What distinguishes a queue from a push subscription. The pages and dialogs of both are built from these values.
import { path, queryString } from '../../core/api.js';
import { badge } from '../../ui/parts.js';

/**
 * A queue or a subscription, as the REST API describes it. The other properties are its settings.
 *
 * @typedef {object} Counts
 * @property {number} available
 * @property {number} leased
 * @property {number} delayed
 * @property {number} dead
 * @property {number} lost
 * @property {number} pending_dead_letters
 * @property {number} [waiting_for_key]
 * @property {number} [filtered]
 * @property {number} [cancelled]
 *
 * @typedef {object} Fields
 * @property {string} name
 * @property {string} topic
 * @property {string | number} start
 * @property {string | null} dead_letter_topic
 * @property {Counts | null} counts
 * @property {string} [dead_letter_error]
 * @property {string} [read_error]
 * @property {number[]} [unavailable_partitions]
 * @property {string} [owner]
 * @property {boolean} [needs_owner]
 * @property {string} [blocked_reason]
 * @property {boolean} [paused]
 * @property {boolean} [share_group]
 * @property {boolean} [holds_retention]
 * @property {{member_id: string, client_id: string, client_host: string}[]} [members]
 * @property {{partition: number, offset: number, waiting: number}[]} [key_backlogs]
 * @property {string[]} [header_names]
 * @property {string} [state]
 * @property {number} [throttled_until]
 * @property {{at: number, status: number | null, error: string} | null} [last_failure]
 *
 * @typedef {Fields & Record<string, any>} Queue
 *
 * @typedef {object} Setting
 * @property {string} name the field in the REST API
 * @property {string} label
 * @property {'number' | 'duration' | 'durations' | 'url' | 'flag' | 'ordering' | 'filter' | 'headers'} type
 * @property {string} placeholder the default, or an example
 * @property {string} hint
 *
 * @typedef {object} Kind
 * @property {string} noun
 * @property {string} title of the list
 * @property {string} path of the list, in the console and in the REST API
 * @property {string} purpose
 * @property {string} leased the name for records whose delivery is in progress
 * @property {boolean} needsAlter whether creating one or changing its settings requires ALTER on the cluster
 * @property {Setting[]} settings in addition to the topic, the start and the dead-letter topic
 * @property {Record<string, string>} example the body of a request that creates one
 */

/** @type {Setting[]} */
const DELIVERY = [
  {
    name: 'ordering',
    label: 'Ordering',
    type: 'ordering',
    placeholder: 'None',
    hint: 'By key: the records of a key are delivered one at a time, in offset order.',
  },
  {
    name: 'filter',
    label: 'Filter',
    type: 'filter',
    placeholder: 'None',
    hint: 'For example, value.amount > 10. Records that do not match are settled without a delivery.',
  },
];

/** @type {Kind} */
export const QUEUE = {
  noun: 'queue',
  title: 'Queues',
  path: 'queues',
  purpose: 'A queue distributes the records of a topic among workers, which acknowledge each record.',
  leased: 'Leased',
  needsAlter: false,
  settings: [
    { name: 'lease_ms', label: 'Lease', type: 'duration', placeholder: '30 s', hint: "A worker's time for a record" },
    {
      name: 'retry_ms',
      label: 'Retry delays',
      type: 'durations',
      placeholder: '1 s, 5 s, 30 s, 2 min, 10 min',
      hint: 'The waits after failed deliveries. The last wait repeats. With a dead-letter topic, the default is 0 s.',
    },
    {
      name: 'max_deliveries',
      label: 'Maximum deliveries',
      type: 'number',
      placeholder: '1000',
      hint: 'Failures until a record is dead. With a dead-letter topic, the default is 5.',
    },
    {
      name: 'max_in_flight',
      label: 'Maximum in flight',
      type: 'number',
      placeholder: '2000',
      hint: 'Leased records in each partition',
    },
    ...DELIVERY,
  ],
  example: { topic: 'TOPIC' },
};

/** @type {Kind} */
export const SUBSCRIPTION = {
  noun: 'subscription',
  title: 'Subscriptions',
  path: 'subscriptions',
  purpose: 'A push subscription posts each record of a topic to a URL, as a signed webhook.',
  leased: 'In flight',
  needsAlter: true,
  settings: [
    {
      name: 'url',
      label: 'URL',
      type: 'url',
      placeholder: 'https://example.com/hook',
      hint: 'The broker setting webhook.allowed.destinations must allow it.',
    },
    {
      name: 'retry_ms',
      label: 'Retry delays',
      type: 'durations',
      placeholder: '5 s, 5 min, 30 min, 2 h, 5 h, 10 h, 14 h, 20 h, 1 d',
      hint: 'The waits between attempts. Enter "none" for a single attempt.',
    },
    { name: 'timeout_ms', label: 'Timeout', type: 'duration', placeholder: '15 s', hint: 'The limit for one attempt' },
    {
      name: 'max_in_flight',
      label: 'Maximum in flight',
      type: 'number',
      placeholder: '10',
      hint: 'Concurrent attempts in each partition',
    },
    {
      name: 'decode',
      label: 'Decode to JSON',
      type: 'flag',
      placeholder: 'If the topic is typed',
      hint: 'Whether records with a schema id are posted as JSON',
    },
    {
      name: 'rate_limit_per_second',
      label: 'Rate limit',
      type: 'number',
      placeholder: 'None',
      hint: 'Attempts per second',
    },
    ...DELIVERY,
    {
      name: 'headers',
      label: 'Request headers',
      type: 'headers',
      placeholder: 'Authorization: Bearer …',
      hint: 'One on each line. The values are not shown again.',
    },
  ],
  example: { topic: 'TOPIC', url: 'https://example.com/hook' },
};

/**
 * Identifies a queue. A share group has a queue for each topic that it reads, and all have the same name.
 *
 * @typedef {{name: string, topic?: string, share_group?: boolean}} Address
 */

/**
 * Returns the link to a queue's page. A share group's id can contain characters that the path of a page cannot.
 *
 * @param {Kind} kind
 * @param {Address} queue
 */
export function hrefOf(kind, { name, topic, share_group: isShared }) {
  return isShared ? `queue${queryString({ id: name, topic })}` : kind.path + path`/${name}`;
}

/**
 * Returns a path of a queue in the REST API.
 *
 * @param {Kind} kind
 * @param {Address} queue
 * @param {string} rest starts with a slash unless it is empty
 * @param {Parameters<typeof queryString>[0]} query
 */
export function pathOf(kind, { name, topic, share_group: isShared }, rest = '', query = {}) {
  return `/${kind.path}${path`/${name}`}${rest}${queryString({ ...query, topic: isShared ? topic : null })}`;
}

/** @param {Queue} queue */
export function queueBadges(queue) {
  return [
    queue.paused ? badge('neutral', 'Paused') : '',
    ' ',
    queue.share_group ? badge('info', 'Share group') : '',
    ' ',
    queue.holds_retention === false ? badge('neutral', 'No retention hold') : '',
  ];
}

/** The `dead_letter_topic` in a description for a user who may not describe that topic. */
export const HIDDEN_TOPIC = '(hidden)';

/** @param {Queue} queue */
export function ownerBadge(queue) {
  return queue.blocked_reason ? badge('bad', 'Blocked') : queue.needs_owner ? badge('warn', 'No owner') : undefined;
}

/** @param {Queue} subscription */
export function stateBadge({ state }) {
  return state === 'active'
    ? badge('ok', 'Active')
    : state === 'paused'
      ? badge('neutral', 'Paused')
      : badge('bad', 'Disabled');
}
