// Charts of the throughput and the latency that the brokers have recorded in the last hour.
import { html, nothing } from 'lit';
import uPlot from 'uplot';
import { get, queryString } from '../core/api.js';
import { bytes, count, duration, localTime } from '../core/format.js';
import { Query } from '../core/query.js';
import { session } from '../core/session.js';
import { PlainElement } from './element.js';
import { callout, card, loaded, time } from './parts.js';
import { table } from './table.js';

/**
 * @typedef {object} Stats the response of GET /ottla/v1/stats
 * @property {number} step_ms
 * @property {number} end
 * @property {Record<string, (number | null)[]>} series
 * @property {Record<string, number | null | undefined>} current
 * @property {number[]} missing
 *
 * @typedef {object} Chart
 * @property {string} title
 * @property {(value: number | null | undefined) => string} format
 * @property {{field: string, label: string}[]} lines
 * @property {number[]} [increments] the distances between grid lines, if they are not decimal
 */

const POLL_MS = 2000;
const HEIGHT = 124;
/** The steps before the first value are omitted, but a chart spans at least this many. */
const MIN_STEPS = 18;
const DARK = matchMedia('(prefers-color-scheme: dark)');

/** @type {Chart[]} */
const CHARTS = [
  { title: 'Records per second', format: count, lines: [{ field: 'records_in', label: 'In' }] },
  {
    title: 'Bytes per second',
    format: bytes,
    lines: [
      { field: 'bytes_in', label: 'In' },
      { field: 'bytes_out', label: 'Out' },
    ],
    increments: Array.from({ length: 41 }, (_, power) => 2 ** power),
  },
  {
    title: 'Produce latency',
    format: duration,
    lines: [
      { field: 'produce_p50_ms', label: 'p50' },
      { field: 'produce_p99_ms', label: 'p99' },
    ],
  },
];

/**
 * Returns the steps to show, the oldest first.
 *
 * @param {Stats} stats
 */
function stepsOf({ series, end, step_ms }) {
  const total = series.records_in.length;
  const firstKnown = series.records_in.findIndex((value) => value !== null);
  return series.records_in
    .map((_, index) => ({ index, at: end - (total - 1 - index) * step_ms }))
    .slice(Math.max(0, Math.min(firstKnown < 0 ? total : firstKnown, total - MIN_STEPS)));
}

/** One chart. Its legend shows the current values, or those under the pointer. */
class LineChart extends PlainElement {
  static properties = { chart: { attribute: false }, stats: { attribute: false } };
  /** @type {uPlot | undefined} */
  #plot;
  /** The index of the step under the pointer. @type {number | null} */
  #pointed = null;
  #resizes = new ResizeObserver(() => this.#plot?.setSize({ width: this.clientWidth, height: HEIGHT }));
  #repaint = () => this.#plot?.redraw(false);

  constructor() {
    super();
    /** @type {Chart} */
    this.chart = CHARTS[0];
    /** @type {Stats} */
    this.stats = { step_ms: 0, end: 0, series: { records_in: [] }, current: {}, missing: [] };
  }

  connectedCallback() {
    super.connectedCallback();
    this.#resizes.observe(this);
    addEventListener('themechange', this.#repaint);
    DARK.addEventListener('change', this.#repaint);
    this.requestUpdate();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resizes.disconnect();
    removeEventListener('themechange', this.#repaint);
    DARK.removeEventListener('change', this.#repaint);
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  /** @param {import('lit').PropertyValues} changed */
  updated(changed) {
    if (!this.isConnected || (this.#plot && changed.size === 0)) {
      return;
    }
    const steps = stepsOf(this.stats);
    /** @type {uPlot.AlignedData} */
    const data = [
      steps.map((step) => step.at),
      ...this.chart.lines.map((line) => steps.map((step) => this.stats.series[line.field][step.index])),
    ];
    if (this.#plot) {
      this.#plot.setData(data);
    } else {
      this.#plot = new uPlot(this.#options(), data, /** @type {HTMLElement} */ (this.querySelector('.plot')));
    }
  }

  /**
   * A canvas cannot use the theme's variables, so it takes its colors from elements that do.
   *
   * @param {string} selector
   * @param {'color' | 'borderTopColor'} property
   */
  #color(selector, property) {
    return () => getComputedStyle(this.querySelector(selector) ?? this)[property];
  }

  /** @returns {uPlot.Options} */
  #options() {
    const { lines, format, increments } = this.chart;
    const axis = {
      stroke: this.#color('.plot', 'color'),
      font: `11px ${getComputedStyle(this).fontFamily}`,
      ticks: { show: false },
    };
    const point = (/** @type {uPlot} */ plot) => {
      if ((plot.cursor.idx ?? null) !== this.#pointed) {
        this.#pointed = plot.cursor.idx ?? null;
        this.requestUpdate();
      }
    };
    return {
      width: this.clientWidth,
      height: HEIGHT,
      ms: 1,
      padding: [8, 16, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false }, points: { show: false } },
      hooks: { setCursor: [point] },
      scales: { y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : 1] } },
      axes: [
        {
          ...axis,
          size: 22,
          space: 64,
          incrs: [1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
          grid: { show: false },
          values: (_plot, splits) => splits.map((ms) => localTime(ms).text.slice(11, 16)),
        },
        {
          ...axis,
          size: 58,
          space: 26,
          incrs: increments,
          grid: { stroke: this.#color('.plot', 'borderTopColor'), width: 1 },
          values: (_plot, splits) => splits.map(format),
        },
      ],
      series: [
        {},
        ...lines.map((_, line) => ({
          stroke: this.#color(`.line-${line}`, 'color'),
          fill: line === 0 ? this.#color('.line-0', 'borderTopColor') : undefined,
          width: 1.75,
          dash: line === 0 ? undefined : [4, 3],
          // A value between two gaps has no line, so it needs a point.
          points: {
            show: false,
            size: 4,
            fill: this.#color(`.line-${line}`, 'color'),
            filter: (/** @type {uPlot} */ plot) => isolated(Array.from(plot.data[line + 1])),
          },
        })),
      ],
    };
  }

  render() {
    const { title, lines, format } = this.chart;
    const { series, current, missing } = this.stats;
    const step = this.#pointed === null ? undefined : stepsOf(this.stats)[this.#pointed];
    const shown = (/** @type {string} */ field) => {
      if (step) {
        return format(series[field][step.index]);
      }
      const isRate = field in current;
      const value = isRate ? current[field] : series[field].at(-1);
      return `${isRate && value !== null && missing.length > 0 ? '≥ ' : ''}${format(value)}`;
    };
    return html`<h3>${title}${step ? html` at ${time(step.at, true)}` : nothing}</h3>
      <p class="legend">
        ${lines.map(
          (line, i) => html`<span><i class="line-${i}"></i>${line.label} <strong>${shown(line.field)}</strong></span>`,
        )}
      </p>
      <div class="plot" role="img" aria-label="Chart: ${title}"></div>`;
  }
}
customElements.define('ot-chart', LineChart);

/**
 * Returns the indexes of the values that have no neighbor.
 *
 * @param {(number | null | undefined)[]} values
 */
function isolated(values) {
  const known = (/** @type {number} */ index) => typeof values[index] === 'number';
  return [...values.keys()].filter((index) => known(index) && !known(index - 1) && !known(index + 1));
}

class Traffic extends PlainElement {
  static properties = { path: { attribute: false } };
  #asTable = false;
  /** @type {Query<Stats>} */
  #stats = new Query(this, (signal) => get(this.path, signal), { key: () => this.path, pollMs: POLL_MS });

  constructor() {
    super();
    this.path = '';
  }

  #toggle() {
    this.#asTable = !this.#asTable;
    this.requestUpdate();
  }

  /** @param {Stats} stats */
  #content(stats) {
    // The brokers do not record latency by topic.
    const charts = this.path.includes('topic=') ? CHARTS.slice(0, -1) : CHARTS;
    const { missing } = stats;
    const silent = `No response from ${missing.length === 1 ? 'broker' : 'brokers'} ${missing.join(', ')}.`;
    return html`${missing.length > 0 ? callout('neutral', `${silent} The values are incomplete.`) : nothing}
    ${
      this.#asTable
        ? valuesTable(charts, stats)
        : html`<div class="charts">
            ${charts.map((chart) => html`<ot-chart .chart=${chart} .stats=${stats}></ot-chart>`)}
          </div>`
    }`;
  }

  render() {
    return card(
      'Traffic',
      html`<div class="traffic stack">${loaded(this.#stats, (stats) => this.#content(stats))}</div>`,
      html`<button class="plain link" @click=${() => this.#toggle()}>Show as ${this.#asTable ? 'charts' : 'a table'}</button>`,
    );
  }
}
customElements.define('ot-traffic', Traffic);

/**
 * @param {Chart[]} charts
 * @param {Stats} stats
 */
function valuesTable(charts, stats) {
  /** @type {import('./table.js').Column<{index: number, at: number}>[]} */
  const columns = charts.flatMap(({ title, lines, format }) =>
    lines.map(({ field, label }) => ({
      title: `${title} (${label.toLowerCase()})`,
      numeric: true,
      cell: (step) => format(stats.series[field][step.index]),
    })),
  );
  return table(
    'Traffic by time',
    [{ title: 'Time', cell: (step) => time(step.at, true) }, ...columns],
    stepsOf(stats).reverse(),
  );
}

/**
 * The charts of the cluster, of a broker or of a topic. They need DESCRIBE on the cluster, and are omitted without it.
 *
 * @param {{broker?: number | string, topic?: string}} scope
 */
export function trafficCharts({ broker, topic } = {}) {
  return session.me.may.describe_cluster
    ? html`<ot-traffic .path=${`/ottla/v1/stats${queryString({ broker, topic })}`}></ot-traffic>`
    : nothing;
}
