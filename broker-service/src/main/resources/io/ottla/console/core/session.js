import { get, queryString } from './api.js';

/**
 * The response of GET /ottla/v1/me. `may` has `create_topic`, `create_queue`, `alter_cluster` and `describe_cluster`;
 * for a topic also `read`, `write`, `delete`, `alter` and `alter_configs`; for a group also `read_group` and
 * `delete_group`; and for a transactional id also `abort`.
 *
 * @typedef {object} Me
 * @property {string} principal
 * @property {string[]} login the authentication mechanisms of the cluster
 * @property {string} cluster_id
 * @property {boolean} acls whether the cluster enforces ACLs
 * @property {Record<string, boolean | undefined>} may
 */

/** The current user. The application loads it before it shows a page. */
export const session = {
  /** @type {Me} */
  me: { principal: 'User:ANONYMOUS', login: [], cluster_id: '', acls: false, may: {} },

  get userName() {
    return this.me.principal.replace(/^User:/, '');
  },

  get isSignedIn() {
    return this.userName !== 'ANONYMOUS';
  },

  async load() {
    this.me = await get('/ottla/v1/me');
  },
};

/** @param {string} rest a path below the cluster in the v3 API, which starts with a slash */
export function v3(rest) {
  return `/v3/clusters/${encodeURIComponent(session.me.cluster_id)}${rest}`;
}

/**
 * Returns the user's permissions on the given resources. A page shows a control only if its permission is true.
 *
 * @param {{topic?: string, group?: string, transaction?: string}} resources
 * @param {AbortSignal} [signal]
 * @returns {Promise<Me['may']>}
 */
export async function permissions(resources, signal) {
  return (await get(`/ottla/v1/me${queryString(resources)}`, signal)).may;
}
