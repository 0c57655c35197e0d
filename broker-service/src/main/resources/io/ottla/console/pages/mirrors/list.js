import { html, nothing } from 'lit';
import { get, path } from '../../core/api.js';
import { curl } from '../../core/curl.js';
import { count, duration, plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { Page } from '../../ui/page.js';
import { card, command, empty, facts, loaded, searchBox } from '../../ui/parts.js';
import { pageNumber, pager, table } from '../../ui/table.js';
import { mirrorTopicPath, POLL_MS, problemCallout, problemsOf, stateBadge } from './mirror.js';

/**
 * @typedef {import('./mirror.js').Mirror} Mirror
 * @typedef {import('./mirror.js').Topic & {mirror: string, problems: string[]}} Row
 */

const PAGE_SIZE = 50;
const MAX_PATTERNS = 10;
const MAX_SKIPPED_GROUPS = 100;

/** @type {import('../../ui/table.js').Column<Row>[]} */
const TOPIC_COLUMNS = [
  {
    title: 'Topic',
    cell: ({ mirror, topic }) => html`<a href=${mirrorTopicPath(mirror, topic)} title=${topic}>${visible(topic)}</a>`,
  },
  { title: 'Mirror', cell: (row) => html`<span class="clipped">${visible(row.mirror)}</span>` },
  { title: 'State', cell: stateBadge },
  { title: 'Lag', numeric: true, cell: (row) => count(row.lag) },
  { title: 'Time behind', numeric: true, cell: (row) => duration(row.lag_ms) },
  { title: 'Stranded offsets', numeric: true, cell: (row) => count(row.stranded_offsets) },
  { title: 'Problems', cell: (row) => row.problems.map((text) => html`<div class="free-text">${text}</div>`) },
];

/** @type {import('../../ui/table.js').Column<Mirror['skipped_groups'][0]>[]} */
const GROUP_COLUMNS = [
  { title: 'Skipped group', cell: (one) => visible(one.group) },
  { title: 'Reason', cell: (one) => html`<div class="free-text">${visible(one.reason)}</div>` },
];

/** @type {import('../../ui/table.js').Column<Mirror['uncopied'][0]>[]} */
const UNCOPIED_COLUMNS = [
  { title: 'Not copied', cell: (one) => visible(one.name) },
  { title: 'Reason', cell: (one) => html`<div class="free-text">${visible(one.message)}</div>` },
];

/** @param {string[]} patterns */
function listed(patterns) {
  const omitted = patterns.length - MAX_PATTERNS;
  return visible(patterns.slice(0, MAX_PATTERNS).join(', ')) + (omitted > 0 ? ` and ${count(omitted)} more` : '');
}

/**
 * @param {string[]} included
 * @param {string[]} excluded
 */
function selection(included, excluded) {
  return included.length === 0
    ? 'None'
    : listed(included) + (excluded.length > 0 ? `, except ${listed(excluded)}` : '');
}

/** @param {Mirror} mirror */
function skippedGroups({ name, skipped_groups: groups }) {
  if (groups.length === 0) {
    return nothing;
  }
  const shown = groups.slice(0, MAX_SKIPPED_GROUPS);
  return html`<p class="muted">
      The mirror cannot copy the offsets of ${plural(groups.length, 'consumer group')}.
      ${groups.length > shown.length ? `The first ${shown.length} are shown.` : nothing}
    </p>
    <div class="limited">${table(`Skipped groups of ${name}`, GROUP_COLUMNS, shown)}</div>`;
}

/** @param {Mirror} mirror */
function uncopied({ name, uncopied: entries }) {
  return entries.length === 0
    ? nothing
    : html`<div class="limited">${table(`Not copied by ${name}`, UNCOPIED_COLUMNS, entries)}</div>`;
}

/** @param {Mirror} mirror */
function pause({ name }) {
  return act({
    title: `Pause ${name}`,
    submit: 'Pause',
    form: () =>
      html`<p>The mirror stops copying records, settings and group offsets, and its topics stay read-only. Records that
        the source deletes during the pause are never copied.</p>`,
    call: () => ({ method: 'POST', path: path`/mirrors/${name}/pause` }),
    done: () => `Paused the mirror ${name}.`,
  });
}

/** @param {Mirror} mirror */
function resume({ name }) {
  return act({
    title: `Resume ${name}`,
    submit: 'Resume',
    form: () => html`<p>The mirror continues to copy each partition from the offset at which it stopped.</p>`,
    call: () => ({ method: 'POST', path: path`/mirrors/${name}/resume` }),
    done: () => `Resumed the mirror ${name}.`,
  });
}

function noMirrors() {
  const create = { method: 'PUT', path: '/mirrors/migration', json: { source: 'old', topics: ['orders'] } };
  return empty(
    'No mirrors yet',
    html`A mirror copies topics and group offsets from another Kafka or Ottla cluster, and keeps the offsets identical.
      To create one, put the source's client settings in a file such as <code>old.properties</code>, in the directory
      <code>mirror.sources.dir</code> of every broker. Then send this request, which needs ALTER on the cluster:`,
    command(curl(create)),
  );
}

/** The mirrors, and below them the topics of all mirrors. Topics with a problem come first. */
export default class MirrorsPage extends Page {
  /** @type {Query<{mirrors: Mirror[]}>} */
  #list = new Query(this, (signal) => get('/mirrors', signal), { pollMs: POLL_MS });

  /** @param {Mirror} mirror */
  #button(mirror) {
    const [text, dialog] = mirror.state === 'paused' ? ['Resume', resume] : ['Pause', pause];
    const click = () => dialog(mirror).then(() => this.#list.refresh());
    return html`<button aria-label="${text} ${mirror.name}" @click=${click}>${text}</button>`;
  }

  /** @param {Mirror} mirror */
  #card(mirror) {
    return card(
      html`<span class="wrap">${visible(mirror.name)}</span>`,
      html`${problemCallout('bad', mirror.error)}
      ${facts([
        ['State', stateBadge(mirror)],
        ['Source', visible(mirror.source)],
        ['Source cluster id', visible(mirror.source_cluster_id)],
        ['Selected topics', selection(mirror.topics, mirror.exclude_topics)],
        ['Selected groups', selection(mirror.groups, mirror.exclude_groups)],
      ])}
      ${uncopied(mirror)}${skippedGroups(mirror)}`,
      session.me.may.alter_cluster ? this.#button(mirror) : nothing,
    );
  }

  /** @param {Mirror[]} mirrors */
  #topics(mirrors) {
    const all = mirrors.flatMap(({ name, mirror_topics }) =>
      mirror_topics.map((topic) => ({ ...topic, mirror: name, problems: problemsOf(topic) })),
    );
    if (all.length === 0) {
      return empty('No topics yet', 'A topic appears here when a mirror finds it in its source and selects it.');
    }
    const wanted = this.param('q').trim().toLowerCase();
    const rows = all
      .filter((row) => row.topic.toLowerCase().includes(wanted))
      .sort((a, b) => Math.sign(b.problems.length) - Math.sign(a.problems.length) || a.topic.localeCompare(b.topic));
    const shown = rows.slice((pageNumber() - 1) * PAGE_SIZE, pageNumber() * PAGE_SIZE);
    return html`<div class="row">
        ${searchBox(this, 'Filter by topic')}
        <span class="muted push">${plural(rows.length, 'topic')}</span>
      </div>
      ${rows.length > 0 ? table('Topics of the mirrors', TOPIC_COLUMNS, shown) : empty('No topic matches the filter')}
      ${pager(rows.length, PAGE_SIZE)}`;
  }

  render() {
    return html`${this.heading('Mirrors')}
    ${loaded(this.#list, ({ mirrors }) =>
      mirrors.length === 0
        ? noMirrors()
        : html`<div class="columns">${mirrors.map((mirror) => this.#card(mirror))}</div>${this.#topics(mirrors)}`,
    )}`;
  }
}
