import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { get } from '../../core/api.js';
import { plural, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { PlainElement } from '../../ui/element.js';
import { callout, field, loaded } from '../../ui/parts.js';
import { covers, RESOURCE_TYPES } from './acl.js';
import { suggestions } from './list.js';

const MAX_NAMED_TOPICS = 10;

/** The operations that have an effect on each type of resource. @type {Record<string, string[]>} */
const OPERATIONS = {
  TOPIC: ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'ALL'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'ALL'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'ALL'],
  SUBJECT: ['DESCRIBE', 'WRITE', 'DELETE', 'ALTER_CONFIGS', 'ALL'],
  CLUSTER: ['DESCRIBE', 'CREATE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'ALL'],
};

/** Lists the existing topics to which a new ACL would apply. */
class MatchingTopics extends PlainElement {
  static properties = { name: {}, pattern: {} };

  /** @type {Query<string[]>} */
  #topics = new Query(this, (signal) => get('/topics', signal));

  constructor() {
    super();
    this.name = '';
    this.pattern = 'LITERAL';
  }

  render() {
    return loaded(this.#topics, (topics) => {
      if (!this.name) {
        return callout('neutral', 'Enter a name to see the topics that it matches.');
      }
      const matches = topics.filter((name) => covers({ pattern_type: this.pattern, resource_name: this.name }, name));
      const names = matches.slice(0, MAX_NAMED_TOPICS).join(', ') + (matches.length > MAX_NAMED_TOPICS ? ', …' : '');
      return callout(
        'neutral',
        html`${matches.length > 0 ? `Matches ${plural(matches.length, 'topic')}: ${names}` : 'Matches no existing topic.'}
          <small>The ACL also applies to matching topics that are created later.</small>`,
      );
    });
  }
}
customElements.define('ot-matching-topics', MatchingTopics);

/**
 * @param {string} label
 * @param {string} name
 * @param {[string, string][]} options values and texts
 */
function choice(label, name, options) {
  const items = options.map(([value, text]) => html`<option value=${value}>${text}</option>`);
  return field(label, html`<select name=${name}>${items}</select>`);
}

/**
 * @param {Record<string, string>} values
 * @param {string} principal
 * @param {string[]} principals
 */
function form({ type = 'TOPIC', pattern = 'LITERAL', name = '' }, principal, principals) {
  const resourceName = [
    choice('Match', 'pattern', [
      ['LITERAL', 'Exact name'],
      ['PREFIXED', 'Prefix'],
    ]),
    field(
      'Resource name',
      html`<input name="name" required autocomplete="off" spellcheck="false" />`,
      pattern === 'LITERAL' ? '* matches all names.' : 'The start of the names, without *.',
    ),
  ];
  const operations = repeat(
    OPERATIONS[type],
    (operation) => operation,
    (operation) =>
      html`<label class="check"><input type="checkbox" name=${operation} /><code>${operation}</code></label>`,
  );
  return html`<div class="fields">
      ${field(
        'Principal',
        html`<input name="principal" value=${principal} list="suggestions" required autocomplete="off" spellcheck="false" />`,
        'User:NAME, Group:NAME, or User:* for all.',
      )}
      ${choice('Permission', 'permission', [
        ['ALLOW', 'Allow'],
        ['DENY', 'Deny'],
      ])}
      ${field('Host', html`<input name="host" value="*" required autocomplete="off" />`, 'An IP address, or * for all.')}
    </div>
    ${suggestions(principals)}
    <div class="fields">
      ${choice(
        'Resource type',
        'type',
        Object.keys(OPERATIONS).map((one) => [one, one === 'GROUP' ? 'Group or queue' : RESOURCE_TYPES[one]]),
      )}
      ${type === 'CLUSTER' ? nothing : resourceName}
    </div>
    ${type === 'TOPIC' ? html`<ot-matching-topics .name=${name.trim()} .pattern=${pattern}></ot-matching-topics>` : nothing}
    <fieldset>
      <legend>Operations</legend>
      <div class="operations">${operations}</div>
    </fieldset>`;
}

/**
 * Returns one ACL for each selected operation.
 *
 * @param {Record<string, string>} values
 * @returns {import('./acl.js').Acl[]}
 */
function aclsFrom(values) {
  const operations = OPERATIONS[values.type]?.filter((operation) => values[operation]) ?? [];
  if (operations.length === 0) {
    throw new Error('Select at least one operation.');
  }
  return operations.map((operation) => ({
    resource_type: values.type,
    resource_name: values.type === 'CLUSTER' ? 'kafka-cluster' : values.name?.trim(),
    pattern_type: values.pattern ?? 'LITERAL',
    principal: values.principal.trim(),
    host: values.host.trim(),
    operation,
    permission: values.permission,
  }));
}

/**
 * @param {string} principal the initial value
 * @param {string[]} principals suggestions
 */
export function createAcls(principal, principals) {
  return act({
    title: 'Create ACLs',
    submit: 'Create ACLs',
    wide: true,
    form: (values) => form(values, principal, principals),
    call: (values) => ({ method: 'POST', path: v3('/acls:batch'), json: { data: aclsFrom(values) } }),
    fieldOf: (error) => /\b(principal|host|name)\b/i.exec(error.message)?.[1].toLowerCase(),
    done: (_, values) => `Created ${plural(aclsFrom(values).length, 'ACL')} for ${visible(values.principal)}.`,
  });
}
