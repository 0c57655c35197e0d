import { ApiError } from '../../core/api.js';
import { failure, loaded } from '../../ui/parts.js';

/**
 * Renders a page's content if the user has a permission on its topic, and otherwise names the missing permission.
 *
 * @param {import('../topics/topic-page.js').TopicPage} page
 * @param {'read' | 'write'} permission
 * @param {() => unknown} render
 */
export function ifPermitted(page, permission, render) {
  const message = `This page requires the permission ${permission.toUpperCase()} on the topic.`;
  return loaded(page.may, (may) => (may[permission] ? render() : failure(new ApiError(403, message))));
}
