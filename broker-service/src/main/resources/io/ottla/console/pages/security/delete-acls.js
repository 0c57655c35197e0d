// The API deletes ACLs by filter, so each dialog lists what the broker returns for the same filter.
import { html } from 'lit';
import { queryString } from '../../core/api.js';
import { plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { v3 } from '../../core/session.js';
import { act } from '../../ui/action.js';
import { PlainElement } from '../../ui/element.js';
import { callout, field, loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { ACL_COLUMNS } from './acl.js';
import { loadList, suggestions } from './list.js';

class MatchingAcls extends PlainElement {
  static properties = { target: {} };

  /** @type {Query<import('./acl.js').Acl[]>} */
  #acls = new Query(this, (signal) => loadList(this.target, signal), { key: () => this.target, pollMs: 2000 });

  constructor() {
    super();
    this.target = '';
  }

  render() {
    return loaded(this.#acls, (acls) =>
      acls.length === 0
        ? callout('neutral', 'No ACL matches.')
        : html`${callout('bad', `This deletes ${plural(acls.length, 'ACL')}.`)}${table('ACLs to delete', ACL_COLUMNS, acls)}`,
    );
  }
}
customElements.define('ot-matching-acls', MatchingAcls);

/**
 * @param {string} title
 * @param {unknown} controls
 * @param {(values: Record<string, string>) => Partial<import('./acl.js').Acl> | undefined} filterOf
 */
function confirmDeletion(title, controls, filterOf) {
  const target = (/** @type {Record<string, string>} */ values) => {
    const filter = filterOf(values);
    const any = { resource_type: 'ANY', pattern_type: 'ANY', operation: 'ANY', permission: 'ANY' };
    return filter && `/acls${queryString({ ...any, ...filter })}`;
  };
  return act({
    title,
    submit: 'Delete',
    confirm: 'delete',
    wide: true,
    form: (values) =>
      html`${controls}${target(values) && html`<ot-matching-acls class="stack" .target=${target(values)}></ot-matching-acls>`}`,
    call: (values) => {
      const matching = target(values);
      if (!matching) {
        throw new Error('Enter a principal or a resource name.');
      }
      return { method: 'DELETE', path: v3(matching) };
    },
    done: (deleted) => `Deleted ${plural(deleted.data.length, 'ACL')}.`,
  });
}

/** @param {import('./acl.js').Acl} acl */
export function deleteAcl({ resource_type, resource_name, pattern_type, principal, host, operation, permission }) {
  const filter = { resource_type, resource_name, pattern_type, principal, host, operation, permission };
  return confirmDeletion('Delete an ACL', undefined, () => filter);
}

/**
 * Deletes all ACLs of a principal, of a resource name, or of both.
 *
 * @param {{principal: string, name: string}} initial
 * @param {string[]} principals suggestions
 */
export function deleteMatchingAcls(initial, principals) {
  const controls = html`<div class="fields">
      ${field(
        'Principal',
        html`<input name="principal" value=${initial.principal} list="suggestions" autocomplete="off" spellcheck="false" />`,
        'The exact principal, or empty for any.',
      )}
      ${field(
        'Resource name',
        html`<input name="name" value=${initial.name} autocomplete="off" spellcheck="false" />`,
        'The exact name or prefix in the ACL, or empty for any.',
      )}
    </div>
    ${suggestions(principals)}`;
  return confirmDeletion('Delete several ACLs', controls, ({ principal, name }) =>
    principal || name ? { principal, resource_name: name } : undefined,
  );
}
