// The dialogs that change users, API keys and quotas.
import { html, nothing } from 'lit';
import { path, queryString } from '../../core/api.js';
import { visible } from '../../core/format.js';
import { session, v3 } from '../../core/session.js';
import { DURATION, SIZE, withoutUnit, withUnit } from '../../core/units.js';
import { act } from '../../ui/action.js';
import { callout, field } from '../../ui/parts.js';
import { suggestions } from './list.js';

export const DEFAULT_USER = '<default>';

export const QUOTAS = [
  { name: 'producer_byte_rate', label: 'Produce rate', inBytes: true },
  { name: 'consumer_byte_rate', label: 'Consume rate', inBytes: true },
  { name: 'request_rate', label: 'Request rate', inBytes: false },
];

/** @param {string} user returns the link to the user's ACLs */
export function aclsOf(user) {
  return `acls${queryString({ principal: `User:${user}` })}`;
}

function passwordField() {
  return field(
    'Password',
    html`<input name="password" type="password" autocomplete="new-password" required />`,
    '12 to 256 characters.',
  );
}

/** @param {string} user */
function ownSessionWarning(user) {
  return user === session.userName
    ? callout('warn', 'You are signed in as this user. Your session will end.')
    : nothing;
}

export function createUser() {
  return act({
    title: 'Create a user',
    submit: 'Create user',
    form: () => html`${field('User name', html`<input name="user" required autocomplete="off" spellcheck="false" />`)}
      ${passwordField()}
      <label class="check"><input type="checkbox" name="scram" />Allow SCRAM authentication for Kafka clients</label>`,
    call: ({ user, password, scram }) => ({
      method: 'POST',
      path: v3('/users'),
      json: { user_name: user, password, scram_mechanisms: scram ? ['SCRAM-SHA-256', 'SCRAM-SHA-512'] : undefined },
      secrets: [password],
    }),
    fieldOf: (error) => (/password/i.test(error.message) ? 'password' : 'user'),
    done: (_, { user }) =>
      html`Created the user ${visible(user)}.
      ${session.me.acls ? html`<a href=${aclsOf(user)}>Grant permissions</a>` : nothing}`,
  });
}

/** @param {string} user */
export function setPassword(user) {
  return act({
    title: `Set the password of ${visible(user)}`,
    submit: 'Set password',
    form: () => html`<p class="muted">The old password stops working immediately. API keys remain valid.</p>
      ${passwordField()}${ownSessionWarning(user)}`,
    call: ({ password }) => ({
      method: 'PUT',
      path: v3(path`/users/${user}/password`),
      json: { password },
      secrets: [password],
    }),
    fieldOf: () => 'password',
    done: () => `Set the password of ${visible(user)}.`,
  });
}

/**
 * @param {string} user
 * @param {boolean} enabled
 */
export function setEnabled(user, enabled) {
  const verb = enabled ? 'Enable' : 'Disable';
  return act({
    title: `${verb} ${visible(user)}`,
    submit: `${verb} user`,
    form: () =>
      enabled
        ? html`<p>Brokers accept the user's password and API keys again.</p>`
        : html`<p>Brokers reject the user's password and API keys until you enable the user again.</p>
          ${ownSessionWarning(user)}`,
    call: () => ({ method: 'PATCH', path: v3(path`/users/${user}`), json: { is_enabled: enabled } }),
    done: () => `${verb}d the user ${visible(user)}.`,
  });
}

/** @param {string} user */
export function deleteUser(user) {
  return act({
    title: `Delete ${visible(user)}`,
    submit: 'Delete user',
    confirm: user,
    form: () => html`${callout('bad', "This also deletes the user's API keys. ACLs that name the user remain.")}
    ${ownSessionWarning(user)}`,
    call: () => ({ method: 'DELETE', path: v3(path`/users/${user}`) }),
    done: () => `Deleted the user ${visible(user)}.`,
  });
}

/**
 * @param {string} text
 * @param {import('../../core/units.js').Units | undefined} units
 * @param {string} label
 * @returns {number | null} null for an empty field
 */
function amount(text = '', units, label) {
  const value = Number(units ? withoutUnit(text, units) : text);
  if (!Number.isFinite(value)) {
    // JSON would turn such a value into null, which removes the limit.
    throw new Error(`${label} must be a number.`);
  }
  return text.trim() ? value : null;
}

/** @param {string[]} users */
export function createKey(users) {
  return act({
    title: 'Create an API key',
    submit: 'Create API key',
    form: () => html`${field(
      'User',
      html`<input name="user" list="suggestions" required autocomplete="off" spellcheck="false" />`,
      'The key has the permissions of this user.',
    )}
    ${suggestions(users)} ${field('Description', html`<input name="description" maxlength="255" autocomplete="off" />`)}
    ${field(
      'Lifetime',
      html`<input name="lifetime" value="90d" autocomplete="off" />`,
      'For example, 12h or 90d. If the field is empty, the key never expires.',
    )}`,
    call: ({ user, description, lifetime }) => {
      if (/\d\s*$/.test(lifetime)) {
        throw new Error('The lifetime needs a unit, as in 12h or 90d.');
      }
      const json = {
        user_name: user,
        description,
        lifetime_ms: amount(lifetime, DURATION, 'The lifetime') ?? undefined,
      };
      return { method: 'POST', path: v3('/api-keys'), json };
    },
    fieldOf: (error) => (/lifetime|unit/i.test(error.message) ? 'lifetime' : 'user'),
    done: (key) => `Created an API key for ${visible(key.user_name)}.`,
  });
}

/** @param {{key_id: string, user_name: string}} key */
export function deleteKey(key) {
  return act({
    title: 'Delete an API key',
    submit: 'Delete API key',
    confirm: key.key_id,
    form: () => callout('bad', `Clients that use this key can no longer authenticate as ${visible(key.user_name)}.`),
    call: () => ({ method: 'DELETE', path: v3(path`/api-keys/${key.key_id}`) }),
    done: () => `Deleted the API key ${key.key_id}.`,
  });
}

/**
 * @param {string[]} users
 * @param {{user: string, limits: Record<string, number | undefined>}} [current] the quotas to edit
 */
export function editQuotas(users, current) {
  const limitField = (/** @type {(typeof QUOTAS)[0]} */ { name, label, inBytes }) => {
    const limit = String(current?.limits[name] ?? '');
    const input = html`<input name=${name} value=${inBytes ? withUnit(limit, SIZE) : limit} autocomplete="off" />`;
    return field(label, input, inBytes ? 'Bytes per second, such as 10MiB' : 'Requests per second');
  };
  const userField = field(
    'User',
    html`<input name="user" list="suggestions" required autocomplete="off" spellcheck="false" />`,
    `${DEFAULT_USER} applies to each user without an individual quota.`,
  );
  return act({
    title: current ? `Edit the quotas of ${visible(current.user)}` : 'Set quotas',
    submit: 'Save quotas',
    wide: true,
    form: () => html`<p class="muted">
        Each broker enforces the limits separately. ${current ? 'To remove a quota, clear its field.' : nothing}
      </p>
      ${current ? nothing : [userField, suggestions([DEFAULT_USER, ...users])]}
      <div class="fields">${QUOTAS.map(limitField)}</div>`,
    call: (values) => {
      const data = QUOTAS.map(({ name, label, inBytes }) => ({
        user_name: current?.user ?? values.user,
        name,
        value: amount(values[name], inBytes ? SIZE : undefined, label),
      })).filter(({ name, value }) => value !== null || current?.limits[name] !== undefined);
      if (data.length === 0) {
        throw new Error('Enter at least one limit.');
      }
      return { method: 'POST', path: v3('/quotas:alter'), json: { data } };
    },
    done: (_, values) => `Saved the quotas of ${visible(current?.user ?? values.user)}.`,
  });
}
