// How an ACL is shown.
import { html, nothing } from 'lit';
import { visible } from '../../core/format.js';
import { badge } from '../../ui/parts.js';

/**
 * @typedef {object} Acl
 * @property {string} principal
 * @property {string} permission
 * @property {string} operation
 * @property {string} resource_type
 * @property {string} pattern_type
 * @property {string} resource_name
 * @property {string} host
 */

/** @type {Record<string, string>} */
export const RESOURCE_TYPES = {
  TOPIC: 'Topic',
  GROUP: 'Group',
  CLUSTER: 'Cluster',
  TRANSACTIONAL_ID: 'Transactional ID',
  SUBJECT: 'Subject',
  USER: 'User',
};

/**
 * Returns whether an ACL applies to the resource with this name.
 *
 * @param {{pattern_type: string, resource_name: string}} acl
 * @param {string} name
 */
export function covers({ pattern_type: pattern, resource_name: own }, name) {
  return pattern === 'PREFIXED' ? name.startsWith(own) : own === '*' || own === name;
}

/** @param {Acl} acl */
function resource(acl) {
  if (acl.pattern_type === 'LITERAL' && acl.resource_name === '*') {
    return html`* ${badge('neutral', 'All')}`;
  }
  return html`<span class="free-text">${visible(acl.resource_name)}</span>
    ${acl.pattern_type === 'PREFIXED' ? badge('neutral', 'Prefix') : nothing}`;
}

/** @type {import('../../ui/table.js').Column<Acl>[]} */
export const ACL_COLUMNS = [
  { title: 'Principal', cell: (acl) => visible(acl.principal) },
  { title: 'Permission', cell: (acl) => (acl.permission === 'ALLOW' ? badge('ok', 'Allow') : badge('bad', 'Deny')) },
  { title: 'Operation', cell: (acl) => html`<code>${acl.operation}</code>` },
  { title: 'Type', cell: (acl) => RESOURCE_TYPES[acl.resource_type] ?? acl.resource_type },
  { title: 'Resource', cell: resource },
  { title: 'Host', cell: (acl) => (acl.host === '*' ? 'Any' : visible(acl.host)) },
];
