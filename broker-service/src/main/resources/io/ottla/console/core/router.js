import { queryString } from './api.js';

/** Returns the path of the current page below the console, without slashes at either end. */
export function currentPath() {
  return location.pathname.slice(new URL(document.baseURI).pathname.length).replace(/\/+$/, '');
}

/**
 * Returns the decoded values of a pattern's `:name` segments, or null if the path does not match.
 *
 * @param {string} pattern
 * @param {string} target
 * @returns {Record<string, string> | null}
 */
export function match(pattern, target) {
  const wanted = pattern.split('/');
  const given = target.split('/');
  if (wanted.length !== given.length || wanted.some((part, i) => !part.startsWith(':') && part !== given[i])) {
    return null;
  }
  try {
    return Object.fromEntries(
      wanted.flatMap((part, i) => (part.startsWith(':') ? [[part.slice(1), decodeURIComponent(given[i])]] : [])),
    );
  } catch {
    return null; // The percent-encoding is malformed.
  }
}

/**
 * Shows a page, and dispatches `routechange` on the window.
 *
 * @param {string} href relative to the console, such as `topics/orders`
 * @param {boolean} replace whether to replace the current history entry
 */
export function navigate(href, replace = false) {
  history[replace ? 'replaceState' : 'pushState'](null, '', new URL(href || '.', document.baseURI));
  dispatchEvent(new Event('routechange'));
}

/**
 * Returns the link to the current page with some query parameters changed. An empty value removes its parameter.
 *
 * @param {Record<string, string | number | null>} changes
 */
export function withQuery(changes) {
  return `./${currentPath()}${queryString({ ...Object.fromEntries(new URLSearchParams(location.search)), ...changes })}`;
}

/** Makes the links to other pages of the console, and the Back button, change the page without loading it again. */
export function interceptLinks() {
  addEventListener('popstate', () => dispatchEvent(new Event('routechange')));
  addEventListener('click', (event) => {
    const link = event.target instanceof Element ? event.target.closest('a') : null;
    const modified = event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (link?.href.startsWith(document.baseURI) && !link.target && !modified && !event.defaultPrevented) {
      event.preventDefault();
      navigate(link.href);
    }
  });
}
