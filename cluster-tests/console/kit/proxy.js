// A reverse proxy on the loopback interface.
import { once } from 'node:events';
import { createServer, request } from 'node:http';

/**
 * Serves brokers below a path prefix, which it removes. It adds only the given headers. A request goes to the first
 * broker that accepts the connection. Returns the URL of the prefix.
 */
export async function startProxy(t, prefix, brokers, headers = {}) {
  const forward = (from, to, body, [broker, ...others]) => {
    const options = { method: from.method, headers: { ...from.headers, ...headers }, agent: false };
    const upstream = request(broker + from.url.slice(prefix.length), options, (response) => {
      to.writeHead(response.statusCode, response.headers).flushHeaders();
      response.on('error', () => to.destroy()).pipe(to);
    });
    upstream.on('error', (error) =>
      error.code === 'ECONNREFUSED' && others.length > 0 ? forward(from, to, body, others) : to.destroy(),
    );
    to.on('close', () => upstream.destroy());
    upstream.end(body);
  };
  const server = createServer((from, to) => {
    if (from.url.startsWith(`${prefix}/`)) {
      from.toArray().then(
        (chunks) => forward(from, to, Buffer.concat(chunks), brokers),
        () => to.destroy(),
      );
    } else {
      to.writeHead(404).end();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}${prefix}`;
}
