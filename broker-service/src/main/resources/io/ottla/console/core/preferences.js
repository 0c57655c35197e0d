// The display preferences of this browser. Credentials are never stored here.

/**
 * @param {'theme' | 'shortcuts'} name
 * @returns {string | null}
 */
export function preference(name) {
  try {
    return localStorage.getItem(`ottla.${name}`);
  } catch {
    return null; // The browser blocks storage.
  }
}

/**
 * @param {'theme' | 'shortcuts'} name
 * @param {string} value
 */
export function setPreference(name, value) {
  try {
    localStorage.setItem(`ottla.${name}`, value);
  } catch {
    // The preference then lasts only as long as the page.
  }
}

/** @returns {boolean} whether the dark theme is in effect */
export function isDark() {
  const chosen = document.documentElement.dataset.theme;
  return chosen ? chosen === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
}

/**
 * Applies a theme and dispatches `themechange` on the window.
 *
 * @param {string | null} theme `light`, `dark`, or null to follow the operating system
 */
export function applyTheme(theme = preference('theme')) {
  if (theme) {
    document.documentElement.dataset.theme = theme;
  }
  dispatchEvent(new Event('themechange'));
}
