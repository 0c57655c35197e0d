// The health sentence of the overview.
import { html } from 'lit';
import { plural } from '../../core/format.js';
import { callout } from '../../ui/parts.js';
import { DIVERGED_REPLICAS, isDiskNearlyFull, KEPT_LOGS } from './broker-parts.js';
import { WITHOUT_LEADER } from './quorum-parts.js';

/**
 * @typedef {object} Overview the response of GET /ottla/v1/overview
 * @property {string} cluster_id
 * @property {number} broker_id
 * @property {number} metadata_index
 * @property {number} topics
 * @property {number} partitions
 * @property {number} under_replicated
 * @property {number} under_min_isr
 * @property {number} offline
 * @property {number} brokers_in_service
 * @property {number} brokers_fenced
 * @property {boolean} recovery_in_progress
 * @property {string} version
 * @property {number} metadata_level
 * @property {Record<string, string>} kafka_listeners
 *
 * @typedef {{tone: 'bad' | 'warn', text: string, href?: string, detail?: string}} Problem
 */

const MAX_PROBLEMS = 3;

/**
 * @param {number} number
 * @param {string} noun
 */
function subject(number, noun) {
  return `${plural(number, noun)} ${number === 1 ? 'is' : 'are'}`;
}

/**
 * Returns the problems, the worst first.
 *
 * @param {Overview} overview
 * @param {import('./quorum-parts.js').Quorum | undefined} quorum
 * @param {import('./broker-parts.js').Broker[] | undefined} brokers
 * @returns {Problem[]}
 */
function problemsOf(
  { offline, under_min_isr, under_replicated, brokers_fenced, recovery_in_progress },
  quorum,
  brokers,
) {
  const silentBrokers = brokers?.filter((one) => one.state === 'ACTIVE' && !one.reachable).length ?? 0;
  const silentControllers = quorum?.nodes.filter((node) => !node.reachable).length ?? 0;
  const degraded = brokers?.find((one) => one.degraded_reason);
  const full = brokers?.find((one) => one.full_log_dirs?.length);
  const diverged = brokers?.find((one) => one.diverged_replicas?.length);
  const fullDisks = brokers?.filter((one) => one !== full && isDiskNearlyFull(one)).length ?? 0;
  const keeping = brokers?.filter((one) => one.kept_logs) ?? [];
  const keptLogs = keeping.reduce((sum, one) => sum + (one.kept_logs ?? 0), 0);
  /** @type {(Problem | false)[]} */
  const problems = [
    quorum?.leader_id === null && {
      tone: 'bad',
      text: 'This broker cannot see a controller leader.',
      href: 'quorum',
      detail: WITHOUT_LEADER,
    },
    offline > 0 && {
      tone: 'bad',
      text: `${subject(offline, 'partition')} offline.`,
      href: 'partitions?problem=offline',
      detail: 'Reads and writes fail until a leader is elected.',
    },
    recovery_in_progress && {
      tone: 'bad',
      text: 'A quorum recovery is unfinished.',
      detail:
        'Retention, compaction and balancing are paused. Check "ottla quorum status" and the settings, and then run ' +
        '"ottla quorum recover --finish".',
    },
    under_min_isr > 0 && {
      tone: 'bad',
      text: `${subject(under_min_isr, 'partition')} below the minimum ISR.`,
      href: 'partitions?problem=under_replicated',
      detail: 'Writes with acks=all fail until more replicas are in sync.',
    },
    diverged !== undefined && {
      tone: 'bad',
      text: `Broker ${diverged.broker_id} has diverged replicas.`,
      href: `brokers/${diverged.broker_id}`,
      detail: DIVERGED_REPLICAS,
    },
    full !== undefined && {
      tone: 'warn',
      text: `Broker ${full.broker_id} has no disk space in ${full.full_log_dirs?.join(', ')}.`,
      href: `brokers/${full.broker_id}`,
    },
    degraded !== undefined && {
      tone: 'warn',
      text: `Broker ${degraded.broker_id} is degraded: ${degraded.degraded_reason}.`,
      href: `brokers/${degraded.broker_id}`,
    },
    brokers_fenced > 0 && {
      tone: 'warn',
      text: `${subject(brokers_fenced, 'broker')} fenced.`,
      href: brokers && 'brokers',
    },
    silentBrokers > 0 && { tone: 'warn', text: `${subject(silentBrokers, 'broker')} not responding.`, href: 'brokers' },
    under_replicated > 0 && {
      tone: 'warn',
      text: `${subject(under_replicated, 'partition')} under-replicated.`,
      href: 'partitions?problem=under_replicated',
    },
    silentControllers > 0 && {
      tone: 'warn',
      text: `${subject(silentControllers, 'controller')} not responding.`,
      href: 'quorum',
    },
    fullDisks > 0 && { tone: 'warn', text: `${subject(fullDisks, 'broker')} low on disk space.`, href: 'brokers' },
    keptLogs > 0 && {
      tone: 'warn',
      text: `${subject(keptLogs, 'log')} kept after a quorum recovery.`,
      href: `brokers/${keeping[0].broker_id}`,
      detail: KEPT_LOGS,
    },
  ];
  return problems.filter((problem) => problem !== false);
}

/**
 * States the three worst problems, or that there are none. Without DESCRIBE on the cluster, only `overview` is known.
 *
 * @param {Overview} overview
 * @param {import('./quorum-parts.js').Quorum | undefined} quorum
 * @param {import('./broker-parts.js').Broker[] | undefined} brokers
 */
export function health(overview, quorum, brokers) {
  const problems = problemsOf(overview, quorum, brokers).slice(0, MAX_PROBLEMS);
  if (problems.length === 0) {
    const replicas = overview.partitions > 0 ? ', and all replicas are in sync' : '';
    return quorum && brokers
      ? callout('ok', html`<strong>The cluster is healthy.</strong> All nodes are in service${replicas}.`)
      : callout('ok', html`<strong>No problems found.</strong> All brokers are in service${replicas}.`);
  }
  return callout(
    problems[0].tone,
    html`<ul class="problems">
      ${problems.map(
        ({ text, href, detail }) =>
          html`<li><strong>${href ? html`<a href=${href}>${text}</a>` : text}</strong> ${detail}</li>`,
      )}
    </ul>`,
  );
}
