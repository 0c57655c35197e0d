// Starts Swagger UI. The URLs are relative to /swagger-ui/index.html, so that the page works under any path prefix.

/** @typedef {{ getIn(path: string[]): unknown }} Operation An Immutable.js map. */

const SEARCHED_FIELDS = [['method'], ['path'], ['operation', 'summary'], ['operation', 'operationId']];

/**
 * Returns whether an operation or its tag contains every word of a phrase.
 *
 * @param {Operation} operation
 * @param {string} tag
 * @param {string} phrase
 */
function matchesPhrase(operation, tag, phrase) {
  const text = [tag, ...SEARCHED_FIELDS.map((field) => operation.getIn(field))].join(' ').toLowerCase();
  const words = phrase.toLowerCase().split(' ');
  return words.every((word) => text.includes(word));
}

/**
 * A plug-in that filters the operations. The built-in filter compares only their tags.
 *
 * @param {any} system Swagger UI's plug-in API, which has no type definitions
 */
function operationFilter(system) {
  /** @type {(section: any, tag: string, phrase: string) => unknown} */
  const narrow = (section, tag, phrase) =>
    section.set(
      'operations',
      section.get('operations').filter((/** @type {Operation} */ operation) => matchesPhrase(operation, tag, phrase)),
    );
  /** @type {(sections: any, phrase: string) => unknown} */
  const opsFilter = (sections, phrase) =>
    sections
      .map((/** @type {unknown} */ section, /** @type {string} */ tag) => narrow(section, tag, phrase))
      .filter((/** @type {any} */ section) => section.get('operations').size > 0);
  const FilterContainer = () =>
    system.React.createElement(
      'div',
      { className: 'wrapper operation-filter' },
      system.React.createElement('input', {
        type: 'search',
        'aria-label': 'Filter the operations',
        placeholder: 'Filter this page by method, path or summary',
        defaultValue: system.getSystem().layoutSelectors.currentFilter() || '',
        onChange: (/** @type {{ target: HTMLInputElement }} */ event) =>
          system.getSystem().layoutActions.updateFilter(event.target.value),
      }),
    );
  return { fn: { opsFilter }, components: { FilterContainer } };
}

/**
 * A plug-in that keeps the credentials in memory when the user selects another group. The option
 * `persistAuthorization` would write the password to the browser's storage.
 */
function keepCredentials() {
  return { statePlugins: { auth: { wrapActions: { restoreAuthorization: () => () => {} } } } };
}

/**
 * A plug-in that closes the operations and discards their bodies when the user selects another group. Groups share
 * operations, but not their media types. Restoring many open operations at once would also block the page.
 */
function resetOperations() {
  const type = 'ottla_reset_operations';
  const discard = (/** @type {string} */ key) => ({
    reducers: { [type]: (/** @type {any} */ state) => state.delete(key) },
  });
  /** @type {(original: (url: string) => unknown, system: any) => (url: string) => unknown} */
  const updateUrl = (original, system) => (url) => {
    // The first group keeps the operation that a link has opened.
    const previous = system.specSelectors.url();
    if (previous && previous !== url) system.getStore().dispatch({ type });
    return original(url);
  };
  return {
    statePlugins: { spec: { wrapActions: { updateUrl } }, layout: discard('shown'), oas3: discard('requestData') },
  };
}

window.addEventListener('load', () => {
  const { SwaggerUIBundle, SwaggerUIStandalonePreset } = /** @type {any} */ (window);
  SwaggerUIBundle({
    dom_id: '#swagger-ui',
    configUrl: '../openapi/groups',
    layout: 'StandaloneLayout',
    presets: [SwaggerUIBundle.presets.apis, SwaggerUIStandalonePreset],
    plugins: [SwaggerUIBundle.plugins.DownloadUrl, operationFilter, keepCredentials, resetOperations],
    deepLinking: true,
    defaultModelsExpandDepth: 0,
    displayRequestDuration: true,
    tryItOutEnabled: true,
    validatorUrl: null,
  });
});
