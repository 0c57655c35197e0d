import { html } from 'lit';
import { preference, setPreference } from '../core/preferences.js';
import { navigate } from '../core/router.js';
import { facts } from './parts.js';

/** @type {Record<string, string | undefined>} */
const DESTINATIONS = { o: '.', t: 'topics', g: 'groups', u: 'queues', b: 'brokers', q: 'quorum' };

let enabled = preference('shortcuts') !== 'off';
let afterG = false;

/** @param {number} step */
function moveRow(step) {
  const targets = [...document.querySelectorAll('main tbody tr')].flatMap(
    (row) => row.querySelector('a, button') ?? [],
  );
  const current = targets.findIndex((target) => target.closest('tr')?.contains(document.activeElement));
  /** @type {HTMLElement | undefined} */ (targets[Math.max(0, current + step)])?.focus();
}

export function showShortcuts() {
  /** @type {HTMLDialogElement | null} */ (document.querySelector('#shortcuts'))?.showModal();
}

/** @type {Record<string, (() => void) | undefined>} */
const ACTIONS = {
  '/': () => /** @type {HTMLElement | null} */ (document.querySelector('main input[type=search]'))?.focus(),
  '.': () => /** @type {HTMLElement | null} */ (document.querySelector('main [data-pause]'))?.click(),
  '?': showShortcuts,
  j: () => moveRow(1),
  k: () => moveRow(-1),
};

/** @param {KeyboardEvent} event */
export function handleShortcut(event) {
  const typing = event.target instanceof Element && event.target.closest('input, textarea, select, dialog');
  if (!enabled || typing || event.ctrlKey || event.metaKey || event.altKey) {
    return;
  }
  const destination = afterG ? DESTINATIONS[event.key] : undefined;
  afterG = !afterG && event.key === 'g';
  const action = destination ? () => navigate(destination) : ACTIONS[event.key];
  if (action) {
    event.preventDefault();
    action();
  }
}

export function shortcutsDialog() {
  const toggle = (/** @type {Event} */ event) => {
    enabled = /** @type {HTMLInputElement} */ (event.target).checked;
    setPreference('shortcuts', enabled ? 'on' : 'off');
  };
  const keys = (/** @type {string} */ text) => text.split(' ').map((key) => html`<kbd>${key}</kbd> `);
  return html`<dialog id="shortcuts" aria-labelledby="shortcuts-title">
    <form method="dialog" class="stack">
      <h2 id="shortcuts-title">Keyboard shortcuts</h2>
      ${facts([
        ['Search', keys('/')],
        ['Next or previous row', keys('j k')],
        ['Pause or resume a live tail', keys('.')],
        ['Go to the overview', keys('g o')],
        ['Go to topics', keys('g t')],
        ['Go to consumer groups', keys('g g')],
        ['Go to queues', keys('g u')],
        ['Go to brokers', keys('g b')],
        ['Go to controllers', keys('g q')],
        ['Show this list', keys('?')],
      ])}
      <label class="check"><input type="checkbox" .checked=${enabled} @change=${toggle} />Enable these shortcuts</label>
      <div class="row end"><button>Close</button></div>
    </form>
  </dialog>`;
}
