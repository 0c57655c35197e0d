const MAX_ROWS = 100;

const rows = /** @type {HTMLTableSectionElement} */ (document.querySelector('tbody'));
const state = /** @type {HTMLElement} */ (document.querySelector('#state'));
const problem = /** @type {HTMLElement} */ (document.querySelector('#problem'));

/** @param {{timestamp: number, key: unknown, value: unknown}} record */
function show({ timestamp, key, value }) {
  const row = rows.insertRow(0);
  for (const field of [new Date(timestamp).toLocaleTimeString(), key ?? '', value]) {
    // Records are untrusted input, so the page inserts them as text and never as HTML.
    row.insertCell().textContent = typeof field === 'string' ? field : JSON.stringify(field);
  }
  if (rows.rows.length > MAX_ROWS) rows.deleteRow(-1);
}

const source = new EventSource('/events');
source.addEventListener('message', (event) => show(JSON.parse(event.data)));
source.addEventListener('position', () => (state.textContent = 'Connected'));
source.addEventListener('gap', () => (problem.textContent = 'Some records were deleted before this page read them.'));
source.addEventListener('failure', (event) => (problem.textContent = `Last error: ${JSON.parse(event.data).message}`));
source.addEventListener('error', () => {
  state.textContent = source.readyState === EventSource.CLOSED ? 'Disconnected. Reload the page.' : 'Reconnecting…';
});
