import { html } from 'lit';
import { path } from '../../core/api.js';
import { plural } from '../../core/format.js';
import { v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { field } from '../../ui/parts.js';
import { editable, parseSetting } from './settings.js';

/** The controls that a broker's error message can be about. The first match applies. @type {[RegExp, string][]} */
const CAUSES = [
  [/^Topic name|already exists|collides|reserved/i, 'topic'],
  [/configuration|=|\.(ms|bytes)\b|unit|whole number/i, 'settings'],
  [/^Number of partitions/i, 'partitions'],
  [/replication factor/i, 'replicas'],
];

/** @param {string} text one `name=value` per line */
function parseSettings(text) {
  const lines = text.split('\n').filter((line) => line.trim());
  return lines.map((line) => {
    const [, name, value] = /^\s*([^=]+?)\s*=(.*)$/.exec(line) ?? [];
    if (name === undefined) {
      throw new Error(`The line "${line}" must have the form name=value.`);
    }
    return { name, value: parseSetting(name, value) };
  });
}

/**
 * Opens the dialog that creates a topic.
 *
 * @param {string} name
 * @param {{topic: string, partitions: number, replicas: number, settings: {name: string, value: string}[]}} [original]
 *   the topic to clone
 */
export function createTopic(name = '', original = undefined) {
  const settings = (original?.settings ?? []).map((one) => `${one.name}=${editable(one.name, one.value)}`).join('\n');
  const number = (/** @type {string} */ control, /** @type {number | undefined} */ value) =>
    html`<input name=${control} type="number" min="1" placeholder="Cluster default" value=${value ?? ''} />`;
  return act({
    title: original ? `Clone ${original.topic}` : 'Create a topic',
    submit: 'Create topic',
    form: () => html`${original && html`<p class="muted">The new topic is empty and has no schema.</p>`}
      ${field(
        'Name',
        html`<input name="topic" value=${name} required autocomplete="off" spellcheck="false" />`,
        'Letters, digits, periods, underscores and hyphens.',
      )}
      <div class="fields">
        ${field('Partitions', number('partitions', original?.partitions))}
        ${field('Replication factor', number('replicas', original?.replicas))}
      </div>
      ${field(
        'Settings',
        html`<textarea name="settings" rows="3" spellcheck="false" placeholder="retention.ms=7d" .defaultValue=${settings}></textarea>`,
        'Optional. One name=value per line. Times and sizes can have a unit, such as 7d or 1GiB.',
      )}`,
    call: (values) => {
      const configs = parseSettings(values.settings ?? '');
      return {
        method: 'POST',
        path: v3('/topics'),
        json: {
          topic_name: values.topic?.trim(),
          partitions_count: values.partitions ? Number(values.partitions) : undefined,
          replication_factor: values.replicas ? Number(values.replicas) : undefined,
          configs: configs.length > 0 ? configs : undefined,
        },
      };
    },
    fieldOf: (error) => CAUSES.find(([pattern]) => pattern.test(error.message))?.[1],
    done: (topic) =>
      html`Created the topic <a href=${path`topics/${topic.topic_name}`}>${topic.topic_name}</a> with
      ${plural(topic.partitions_count, 'partition')}.`,
  });
}
