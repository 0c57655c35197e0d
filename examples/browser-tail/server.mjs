// Serves the page, and relays the live tail of one topic to it.
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { brokers, request } from '../ottla.mjs';

/** @import { IncomingMessage, ServerResponse } from 'node:http' */

const TOPIC = 'chat';
const HISTORY_MS = 3_600_000;
const PORT = Number(process.env.PORT || 3000);

const page = await readFile(new URL('index.html', import.meta.url));
const script = await readFile(new URL('tail.js', import.meta.url));
let connections = 0;

/**
 * @param {IncomingMessage} incoming
 * @param {ServerResponse} response
 */
async function relayTail(incoming, response) {
  // EventSource reconnects when a stream ends, but not after an error status.
  response.writeHead(200, { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' });
  const closed = new AbortController();
  response.on('close', () => closed.abort());

  const broker = brokers[connections++ % brokers.length];
  const url = new URL(`/topics/${TOPIC}/records?timestamp=${Date.now() - HISTORY_MS}`, broker);
  const headers = new Headers({ Accept: 'text/event-stream' });
  // With this header, any broker resumes after the last event that the browser has received.
  const lastEventId = incoming.headers['last-event-id'];
  if (lastEventId) headers.set('Last-Event-ID', String(lastEventId));

  try {
    const tail = await fetch(url, { headers, signal: closed.signal });
    if (tail.ok && tail.body) await pipeline(tail.body, response, { end: false });
    else response.write(`event: failure\ndata: ${await tail.text()}\n\n`);
  } catch (error) {
    if (!closed.signal.aborted) console.warn(`The tail at ${broker} failed: ${error}`);
  } finally {
    response.end();
  }
}

await request('PUT', `/topics/${TOPIC}`);

createServer((incoming, response) => {
  // This check keeps other sites from reading the topic through DNS rebinding.
  if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(incoming.headers.host ?? '')) response.writeHead(403).end();
  else if (incoming.url === '/') response.writeHead(200, { 'Content-Type': 'text/html' }).end(page);
  else if (incoming.url === '/tail.js') response.writeHead(200, { 'Content-Type': 'text/javascript' }).end(script);
  else if (incoming.url === '/events') relayTail(incoming, response);
  else response.writeHead(404).end();
}).listen(PORT, '127.0.0.1', () => console.log(`open http://127.0.0.1:${PORT}`));
