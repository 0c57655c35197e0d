import { html, nothing } from 'lit';
import { plural } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { icon } from '../../ui/icons.js';
import { Page } from '../../ui/page.js';
import { callout, empty, loaded } from '../../ui/parts.js';
import { ACL_COLUMNS, covers } from './acl.js';
import { createAcls } from './create-acls.js';
import { deleteAcl, deleteMatchingAcls } from './delete-acls.js';
import { contains, loadList, pagedTable, rowButton } from './list.js';

/** @typedef {import('./acl.js').Acl} Acl */

/** @param {Acl} acl */
function describe(acl) {
  return `${acl.principal} ${acl.resource_type} ${acl.resource_name} ${acl.permission} ${acl.operation}`;
}

/** @param {AbortSignal} signal */
async function loadAcls(signal) {
  /** @type {Acl[]} */
  const acls = await loadList('/acls', signal);
  return acls.sort((a, b) => (describe(a) < describe(b) ? -1 : 1));
}

export default class AclsPage extends Page {
  #acls = new Query(this, loadAcls, { pollMs: 10_000 });
  /** @type {Query<{user_name: string}[]>} */
  #users = new Query(this, (signal) => loadList('/users', signal));

  get #principals() {
    const users = this.#users.value?.map((user) => `User:${user.user_name}`) ?? [];
    return [...new Set([...users, ...(this.#acls.value?.map((acl) => acl.principal) ?? [])])];
  }

  /** @param {Promise<unknown>} dialog */
  async #apply(dialog) {
    if (await dialog) {
      this.#acls.refresh();
    }
  }

  /**
   * The filters also select the ACLs that apply through a wildcard or a prefix.
   *
   * @param {Acl} acl
   */
  #matches(acl) {
    const resource = this.param('resource').trim();
    return (
      (contains(acl.principal, this.param('principal')) || acl.principal === 'User:*') &&
      (contains(acl.resource_name, resource) || covers(acl, resource))
    );
  }

  /**
   * @param {string} name
   * @param {string} label
   */
  #filter(name, label) {
    const input = (/** @type {Event} */ event) =>
      this.setParams({ [name]: /** @type {HTMLInputElement} */ (event.target).value, page: null }, true);
    return html`<input type="search" aria-label=${label} placeholder=${label} .value=${this.param(name)} @input=${input} />`;
  }

  /** @param {Acl[]} acls */
  #list(acls) {
    if (acls.length === 0) {
      return empty('No ACLs yet', 'An ACL allows or denies a principal an operation on topics, groups or the cluster.');
    }
    const rows = acls.filter((acl) => this.#matches(acl));
    const buttons = (/** @type {Acl} */ acl) => rowButton('Delete', describe(acl), () => this.#apply(deleteAcl(acl)));
    return html`<div class="row">
        ${this.#filter('principal', 'Filter by principal')} ${this.#filter('resource', 'Filter by resource')}
        <span class="muted push">${plural(rows.length, 'ACL')}</span>
      </div>
      ${
        rows.length > 0
          ? pagedTable('ACLs', ACL_COLUMNS, rows, buttons)
          : empty('No ACL matches the filter', 'Super users have all permissions without an ACL.')
      }`;
  }

  #actions() {
    const principal = this.param('principal').trim();
    const remove = () =>
      this.#apply(deleteMatchingAcls({ principal, name: this.param('resource').trim() }, this.#principals));
    const create = () =>
      this.#apply(createAcls(principal.includes(':') ? principal : `User:${principal}`, this.#principals));
    return html`${this.#acls.value?.length ? html`<button @click=${remove}>Delete several</button>` : nothing}
      <button class="primary" @click=${create}>${icon('plus')}Create ACLs</button>`;
  }

  render() {
    const disabled = html`Authorization is disabled, so ACLs have no effect. To enable it, restart all nodes with
      <code>authorizer=acl</code> and <code>super.users=User:NAME</code>.`;
    return html`${this.heading('ACLs', {
      note: session.me.acls ? 'A deny entry takes precedence over an allow entry.' : undefined,
      actions: session.me.may.alter_cluster ? this.#actions() : nothing,
    })}
    ${session.me.acls ? nothing : callout('info', disabled)} ${loaded(this.#acls, (acls) => this.#list(acls))}`;
  }
}
