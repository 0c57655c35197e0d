import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { clusterEvents } from '../../core/cluster-events.js';
import { curl } from '../../core/curl.js';
import { bytes, count, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { v3 } from '../../core/session.js';
import { trafficCharts } from '../../ui/chart.js';
import { copyProgress } from '../../ui/copy-progress.js';
import { Page } from '../../ui/page.js';
import { callout, card, command, empty, facts, loaded, stats, time } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import {
  address,
  brokersQuery,
  brokerState,
  diskUsed,
  DIVERGED_REPLICAS,
  isDiskNearlyFull,
  KEPT_LOGS,
  leaderSkew,
  percent,
} from './broker-parts.js';
import { brokerSettings } from './broker-settings.js';

/**
 * @typedef {import('./broker-parts.js').Broker} Broker
 * @typedef {{topic_name: string, partition_id: number, loss: string, replicas_in_sync: number, min_isr: number}} Loss
 * @typedef {{is_safe: boolean, avoidable_count: number, unavoidable_count: number, partitions: Loss[]}} RestartCheck
 */

const MAX_LOSSES_SHOWN = 10;
const PROGRESS_POLL_MS = 2000;

/** @param {RestartCheck} check */
function restartVerdict({ is_safe, avoidable_count, unavoidable_count }) {
  if (!is_safe) {
    const affected = plural(avoidable_count, 'partition');
    return callout('bad', `Wait until more replicas are in sync. A restart now would interrupt ${affected}.`);
  }
  if (unavoidable_count > 0) {
    const affected = plural(unavoidable_count, 'partition');
    return callout(
      'warn',
      `You can restart this broker now. Any restart interrupts ${affected} with too few replicas.`,
    );
  }
  return callout('ok', 'You can restart this broker now. No partition would become unavailable.');
}

/** @param {RestartCheck} check */
function losses(check) {
  const shown = check.partitions.slice(0, MAX_LOSSES_SHOWN);
  const omitted = check.avoidable_count + check.unavoidable_count - shown.length;
  if (shown.length === 0) {
    return nothing;
  }
  return html`${table(
    'Partitions that a restart would interrupt',
    [
      {
        title: 'Partition',
        cell: (one) =>
          html`<a href=${path`topics/${one.topic_name}/partitions?p=${one.partition_id}`}>${one.topic_name}-${one.partition_id}</a>`,
      },
      {
        title: 'Effect',
        cell: (one) =>
          one.loss === 'LEADER' ? 'No leader' : `${one.replicas_in_sync} in sync, minimum ${one.min_isr}`,
      },
    ],
    shown,
  )}
  ${omitted > 0 ? html`<p class="muted">${plural(omitted, 'more partition')} not shown</p>` : nothing}`;
}

/** @param {Broker} broker */
function keptLogs({ kept_logs }) {
  return kept_logs
    ? callout('warn', `This broker keeps ${plural(kept_logs, 'log')} after a quorum recovery. ${KEPT_LOGS}`)
    : nothing;
}

/** @param {Broker} broker */
function divergedReplicas({ diverged_replicas }) {
  return diverged_replicas?.length
    ? callout('bad', `This broker has diverged replicas: ${diverged_replicas.join(', ')}. ${DIVERGED_REPLICAS}`)
    : nothing;
}

export default class BrokerPage extends Page {
  #brokers = brokersQuery(this);

  /** @type {Query<{in_sync: number, decommission: string | null}>} */
  #status = new Query(this, (signal) => get(this.#resource('status'), signal), { on: () => true });

  /** @type {Query<import('../../ui/copy-progress.js').CopyProgress>} */
  #progress = new Query(
    this,
    async (signal) => (this.#status.value?.decommission ? get(this.#resource('decommission'), signal) : {}),
    { pollMs: PROGRESS_POLL_MS },
  );

  /** @type {Query<RestartCheck>} */
  #restartCheck = new Query(this, (signal) => get(this.#resource('restart-check'), signal), { on: () => true });

  #settings = new Query(this, (signal) => get(this.#resource('configs'), signal), {
    on: ({ type }) => type === 'broker',
  });

  /** @param {string} name */
  #resource(name) {
    return v3(path`/brokers/${this.params.broker}/${name}`);
  }

  /** @param {Broker} broker */
  #advice({ broker_id, state, reachable, leaders, degraded_reason, full_log_dirs }) {
    if (state === 'ACTIVE' && full_log_dirs?.length) {
      return callout('warn', `This broker has no disk space in ${full_log_dirs.join(', ')}. Free or add disk space.`);
    }
    if (degraded_reason) {
      return callout('warn', `This broker is degraded: ${degraded_reason}. The state ends once the broker is healthy.`);
    }
    if (state === 'SHUTTING_DOWN') {
      return callout(
        'warn',
        `A controlled shutdown is in progress. The broker still leads ${plural(leaders, 'partition')}.`,
      );
    }
    if (state === 'ACTIVE') {
      return reachable
        ? nothing
        : callout(
            'warn',
            'This broker does not respond. The active controller fences it if its heartbeats have stopped.',
          );
    }
    const event = clusterEvents.recent.find(({ type, data }) => type === 'broker' && data.broker_id === broker_id);
    return callout(
      'bad',
      html`This broker is fenced${event ? html` (since ${time(event.at, true)})` : nothing} and leads no partitions.
        ${reachable ? 'Check its connection to the controllers.' : 'Start its process, or restore its network connection.'}
        It then returns to service automatically.
        <a href="partitions?broker=${broker_id}&problem=under_replicated">Show the affected partitions</a>`,
    );
  }

  /** @param {Broker} broker */
  #decommissioning(broker) {
    const state = this.#status.value?.decommission;
    if (!state) {
      return nothing;
    }
    const next =
      state === 'DRAINED'
        ? 'Stop its process to unregister it.'
        : `It still has ${plural(broker.replicas, 'replica')}.`;
    return callout('info', html`This broker is being decommissioned. ${next}${copyProgress(this.#progress.value)}`);
  }

  /**
   * @param {Broker} broker
   * @param {Broker[]} all
   */
  #content(broker, all) {
    const check = loaded(this.#restartCheck, (value) => html`${restartVerdict(value)}${losses(value)}`);
    const of = (/** @type {number | null} */ size) => (size === null ? 'No response' : `of ${bytes(size)}`);
    return html`${this.#advice(broker)}${this.#decommissioning(broker)}${divergedReplicas(broker)}${keptLogs(broker)}
      ${stats([
        { label: 'Leaders', value: count(broker.leaders), note: `Skew ${leaderSkew(broker, all)}` },
        { label: 'Replicas', value: count(broker.replicas), note: `${count(this.#status.value?.in_sync)} in sync` },
        { label: 'Log size', value: bytes(broker.log_bytes), note: broker.reachable ? 'All replicas' : 'No response' },
        {
          label: 'Disk used',
          value: percent(diskUsed(broker)),
          note: of(broker.disk_total_bytes),
          tone: isDiskNearlyFull(broker) ? 'warn' : undefined,
        },
        { label: 'Heap used', value: bytes(broker.heap_used_bytes), note: of(broker.heap_max_bytes) },
      ])}
      ${trafficCharts({ broker: broker.broker_id })}
      <div class="columns">
        ${card(
          'Registration',
          facts([
            ['Address', address(broker)],
            ['Kafka address', Object.values(broker.kafka_listeners).join(', ') || '–'],
            ['Version', broker.version ?? '–'],
            ['Rack', visible(broker.rack ?? 'None')],
            ['Broker epoch', html`<a href="quorum/log?from=${broker.epoch}">${count(broker.epoch)}</a>`],
          ]),
        )}
        ${card('Restart check', html`${check}${command(curl({ method: 'GET', path: this.#resource('restart-check') }))}`)}
      </div>
      ${brokerSettings(this, this.#settings)}`;
  }

  render() {
    const broker = this.#brokers.value?.find((one) => String(one.broker_id) === this.params.broker);
    return html`${this.heading(`Broker ${visible(this.params.broker)}`, {
      parent: ['Brokers', 'brokers'],
      note: broker ? brokerState(broker) : html`&nbsp;`,
      actions: broker
        ? html`<a class="button" href="partitions?broker=${broker.broker_id}">Show partitions</a>`
        : nothing,
    })}
    ${loaded(this.#brokers, (all) =>
      broker ? this.#content(broker, all) : empty('This broker is not registered', 'It may have been decommissioned.'),
    )}`;
  }
}
