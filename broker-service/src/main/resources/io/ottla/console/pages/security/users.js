import { html, nothing } from 'lit';
import { bytes, count, visible } from '../../core/format.js';
import { Query } from '../../core/query.js';
import { session } from '../../core/session.js';
import { icon } from '../../ui/icons.js';
import { Page } from '../../ui/page.js';
import { badge, callout, card, copyButton, empty, facts, loaded, searchBox, tabs, time } from '../../ui/parts.js';
import { contains, loadList, pagedTable, rowButton } from './list.js';
import * as actions from './user-actions.js';

/**
 * @typedef {{user_name: string, is_enabled: boolean, has_password: boolean, scram_mechanisms: string[]}} User
 * @typedef {{key_id: string, user_name: string, description: string, created_at: string, expires_at: string | null}} Key
 * @typedef {{user_name: string, name: string, value: number}} Quota
 * @typedef {{user: string, limits: Record<string, number | undefined>}} UserQuotas
 */

const VIEWS = { users: 'Users', 'api-keys': 'API keys', quotas: 'Quotas' };

/** @type {import('../../ui/table.js').Column<User>[]} */
const USER_COLUMNS = [
  {
    title: 'Name',
    cell: ({ user_name: name }) => html`${visible(name)} ${name === session.userName ? badge('info', 'You') : nothing}`,
  },
  { title: 'State', cell: (user) => (user.is_enabled ? badge('ok', 'Enabled') : badge('neutral', 'Disabled')) },
  {
    title: 'Credentials',
    cell: (user) => [...(user.has_password ? ['Password'] : []), ...user.scram_mechanisms].join(', ') || 'None',
  },
  { title: 'Permissions', cell: (user) => html`<a href=${actions.aclsOf(user.user_name)}>ACLs</a>` },
];

/** @param {Key} key */
function expiry(key) {
  if (key.expires_at === null) {
    return 'Never';
  }
  const at = Date.parse(key.expires_at);
  return html`${time(at)} ${at < Date.now() ? badge('warn', 'Expired') : nothing}`;
}

/** @type {import('../../ui/table.js').Column<Key>[]} */
const KEY_COLUMNS = [
  { title: 'ID', cell: (key) => html`<code>${key.key_id}</code>` },
  { title: 'User', cell: (key) => visible(key.user_name) },
  { title: 'Description', cell: (key) => html`<span class="free-text">${visible(key.description)}</span>` },
  { title: 'Created', cell: (key) => time(Date.parse(key.created_at)) },
  { title: 'Expires', cell: expiry },
];

/** @type {import('../../ui/table.js').Column<UserQuotas>[]} */
const QUOTA_COLUMNS = [
  { title: 'User', cell: ({ user }) => visible(user) },
  ...actions.QUOTAS.map(({ name, label, inBytes }) => ({
    title: label,
    numeric: true,
    cell: (/** @type {UserQuotas} */ { limits }) =>
      limits[name] === undefined
        ? html`<span class="muted">Not set</span>`
        : `${(inBytes ? bytes : count)(limits[name])}/s`,
  })),
];

export default class UsersPage extends Page {
  /** The key that was just created. The API never returns its secret again. @type {Key & {secret: string} | undefined} */
  #newKey;

  /** @type {Query<User[]>} */
  #users = new Query(this, (signal) => loadList('/users', signal), { pollMs: 10_000 });
  /** @type {Query<Key[]>} */
  #keys = new Query(this, (signal) => loadList('/api-keys', signal), { pollMs: 10_000 });
  /** @type {Query<Quota[]>} */
  #quotas = new Query(this, (signal) => loadList('/quotas', signal), { pollMs: 10_000 });

  get #userNames() {
    return this.#users.value?.map((user) => user.user_name) ?? [];
  }

  /** @param {ReturnType<typeof actions.createUser>} dialog */
  async #apply(dialog) {
    const outcome = await dialog;
    if (outcome) {
      [this.#users, this.#keys, this.#quotas].forEach((query) => query.refresh());
    }
    return outcome?.result;
  }

  async #createKey() {
    const key = await this.#apply(actions.createKey(this.#userNames));
    if (key) {
      this.#newKey = key;
      this.requestUpdate();
      await this.updateComplete;
      /** @type {HTMLElement | null} */ (this.querySelector('[aria-label="Copy secret"]'))?.focus();
    }
  }

  #secret() {
    if (!this.#newKey) {
      return nothing;
    }
    const { key_id: id, secret } = this.#newKey;
    const hide = () => {
      this.#newKey = undefined;
      this.requestUpdate();
    };
    return card(
      'New API key',
      html`${callout('warn', 'Copy the secret now. It cannot be shown again.')}
        ${facts([
          ['ID', html`<code>${id}</code> ${copyButton(id, 'ID')}`],
          ['Secret', html`<code>${secret}</code> ${copyButton(secret, 'secret')}`],
        ])}
        <p class="muted">
          Use the ID and the secret as user name and password, or send <code>Authorization: Bearer ID.SECRET</code>.
        </p>`,
      html`<button @click=${hide}>Hide the secret</button>`,
    );
  }

  /**
   * @template T
   * @param {T[]} all
   * @param {(row: T) => string} text the text that the filter searches
   * @param {unknown} none shown if the list is empty
   * @param {(rows: T[]) => unknown} render
   */
  #filtered(all, text, none, render) {
    const rows = all.filter((row) => contains(text(row), this.param('q')));
    return all.length === 0
      ? none
      : html`<div class="row">${searchBox(this, 'Filter')}</div>
        ${rows.length > 0 ? render(rows) : empty('Nothing matches the filter')}`;
  }

  /** @param {User[]} users */
  #userList(users) {
    const buttons = (/** @type {User} */ { user_name: name, is_enabled: enabled }) => [
      rowButton('Set password', name, () => this.#apply(actions.setPassword(name))),
      rowButton(enabled ? 'Disable' : 'Enable', name, () => this.#apply(actions.setEnabled(name, !enabled))),
      rowButton('Delete', name, () => this.#apply(actions.deleteUser(name))),
    ];
    return this.#filtered(
      users,
      (user) => user.user_name,
      empty(
        'No users yet',
        'A user authenticates with a password or an API key. Tokens and certificates need no user.',
      ),
      (rows) => pagedTable('Users', USER_COLUMNS, rows, buttons),
    );
  }

  /** @param {Key[]} keys */
  #keyList(keys) {
    const buttons = (/** @type {Key} */ key) =>
      rowButton('Delete', key.key_id, () => this.#apply(actions.deleteKey(key)));
    return this.#filtered(
      keys,
      (key) => `${key.key_id} ${key.user_name} ${key.description}`,
      empty('No API keys yet', "An application uses an API key instead of a user's password."),
      (rows) => pagedTable('API keys', KEY_COLUMNS, rows, buttons),
    );
  }

  /** @param {Quota[]} quotas */
  #quotaList(quotas) {
    const byUser = [...Map.groupBy(quotas, (quota) => quota.user_name)].map(([user, own]) => ({
      user,
      limits: Object.fromEntries(own.map((quota) => [quota.name, quota.value])),
    }));
    const buttons = (/** @type {UserQuotas} */ row) =>
      rowButton('Edit', row.user, () => this.#apply(actions.editQuotas([], row)));
    return this.#filtered(
      byUser,
      (row) => row.user,
      empty('No quotas', 'A quota limits the bytes or requests per second that each broker accepts from a user.'),
      (rows) => pagedTable('Quotas', QUOTA_COLUMNS, rows, buttons),
    );
  }

  /** @param {string} view */
  #view(view) {
    switch (view) {
      case 'api-keys':
        return {
          label: 'Create API key',
          create: () => this.#createKey(),
          content: loaded(this.#keys, (keys) => this.#keyList(keys)),
        };
      case 'quotas':
        return {
          label: 'Set quotas',
          create: () => this.#apply(actions.editQuotas(this.#userNames)),
          content: loaded(this.#quotas, (quotas) => this.#quotaList(quotas)),
        };
      default:
        return {
          label: 'Create user',
          create: () => this.#apply(actions.createUser()),
          content: loaded(this.#users, (users) => this.#userList(users)),
        };
    }
  }

  render() {
    const view = Object.hasOwn(VIEWS, this.param('view')) ? this.param('view') : 'users';
    const { label, create, content } = this.#view(view);
    const links = Object.entries(VIEWS).map(([name, text]) => ({
      text,
      href: name === 'users' ? 'users' : `users?view=${name}`,
      current: name === view,
    }));
    const disabled = html`Authentication is disabled, so every client can connect without credentials. To enable it,
      create a user and restart the nodes with <code>authentication.mechanisms=basic</code> and an
      <code>authorizer</code>.`;
    return html`${this.heading('Users', {
      actions: session.me.may.alter_cluster
        ? html`<button class="primary" @click=${create}>${icon('plus')}${label}</button>`
        : nothing,
    })}
    ${session.me.login.length === 0 ? callout('info', disabled) : nothing} ${tabs('Credentials and quotas', links)}
    ${this.#secret()} ${content}`;
  }
}
