import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { rules: { eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  {
    files: ['broker-service/**', 'examples/**/*.js'],
    languageOptions: { globals: globals.browser },
    rules: {
      // Record content and names are untrusted, so nothing may be inserted as HTML.
      'no-restricted-imports': ['error', { patterns: ['*unsafe-*', '*static-html*'] }],
      'no-restricted-properties': ['error', { property: 'innerHTML' }, { property: 'insertAdjacentHTML' }],
    },
  },
  { files: ['cluster-tests/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  { files: ['examples/**/*.mjs'], languageOptions: { globals: globals.nodeBuiltin } },
];
