import { apiUrl } from './api.js';
import { session } from './session.js';

/** @param {string} text */
export function shellQuote(text) {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}

/**
 * Returns the curl command that is equivalent to a request.
 *
 * @param {import('./api.js').Call} call
 */
export function curl(call) {
  const hasJson = call.json !== undefined;
  const body = hasJson ? JSON.stringify(call.json) : call.body;
  const lines = [`curl ${call.method === 'GET' ? '' : `-X ${call.method} `}${shellQuote(apiUrl(call.path))}`];
  if (session.isSignedIn) {
    lines.push(
      session.me.login.includes('basic') ? `-u ${shellQuote(session.userName)}` : '-H "Authorization: Bearer $TOKEN"',
    );
  }
  const headers = { ...(hasJson ? { 'Content-Type': 'application/json' } : {}), ...call.headers };
  lines.push(...Object.entries(headers).map(([name, value]) => `-H ${shellQuote(`${name}: ${value}`)}`));
  if (typeof body === 'string') {
    const shown = (call.secrets ?? [])
      .filter(Boolean)
      .reduce((text, secret) => text.replaceAll(JSON.stringify(secret), '"…"'), body);
    // With -d, curl would read a body that starts with @ from a file.
    lines.push(`${shown.startsWith('@') ? '--data-raw' : '-d'} ${shellQuote(shown)}`);
  } else if (body) {
    lines.push(`--data-binary ${shellQuote(`@${body instanceof File ? body.name : 'FILE'}`)}`);
  }
  return lines.join(' \\\n  ');
}
