package io.ottla.cluster.examples;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A reverse proxy that forwards every request, but drops the first response for each path, and then every second one. A
 * killed broker only rarely loses the response to a request that has taken effect.
 */
final class LossyProxy implements AutoCloseable {
  private static final List<String> HEADERS = List.of("Content-Type", "Record-Key", "Idempotency-Key", "Poll-Id");

  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, Integer> responses = new ConcurrentHashMap<>();
  private final HttpServer server;

  LossyProxy(String brokerUrl) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setExecutor(Thread::startVirtualThread);
    server.createContext("/", exchange -> {
      try (exchange) {
        HttpResponse<byte[]> response = forward(exchange, brokerUrl);
        if (responses.merge(exchange.getRequestURI().getPath(), 1, Integer::sum) % 2 == 0) {
          respond(exchange, response);
        }
      }
    });
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private HttpResponse<byte[]> forward(HttpExchange exchange, String brokerUrl) throws IOException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(brokerUrl + exchange.getRequestURI()))
        .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
    for (String name : HEADERS) {
      exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
    }
    return client.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
  }

  private static void respond(HttpExchange exchange, HttpResponse<byte[]> response) throws IOException {
    for (String name : HEADERS) {
      response.headers().allValues(name).forEach(value -> exchange.getResponseHeaders().add(name, value));
    }
    byte[] body = response.body();
    exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    client.shutdownNow();
  }
}
