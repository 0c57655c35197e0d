package io.ottla.broker.http.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The client side of a live tail, which a test reads event by event. */
final class OpenTail implements AutoCloseable {
  private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final HttpResponse<InputStream> response;
  private final BufferedReader lines;

  OpenTail(HttpClient client, HttpRequest.Builder request, String accept) throws IOException, InterruptedException {
    response = client.send(request.header("Accept", accept).build(), HttpResponse.BodyHandlers.ofInputStream());
    lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
  }

  static OpenTail of(String accept, String path, String... headers) throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(ApiServer.uri(path));
    return new OpenTail(CLIENT, headers.length == 0 ? request : request.headers(headers), accept);
  }

  static OpenTail sse(String path, String... headers) throws IOException, InterruptedException {
    return of(TailType.SSE, path, headers);
  }

  static OpenTail ndjson(String path, String... headers) throws IOException, InterruptedException {
    return of(TailType.LINES, path, headers);
  }

  int status() {
    return response.statusCode();
  }

  String header(String name) {
    return response.headers().firstValue(name).orElse("");
  }

  String line() throws IOException {
    return Objects.requireNonNull(lines.readLine(), "the tail has ended");
  }

  /** Returns the lines of the next server-sent event. */
  String event() throws IOException {
    List<String> event = new ArrayList<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      event.add(line);
    }
    return String.join("\n", event);
  }

  /** Skips events until one contains the text, and returns that event. */
  String until(String text) throws IOException {
    String event = event();
    while (!event.contains(text)) {
      event = event();
    }
    return event;
  }

  /** Reads until the broker ends the response. Fails if the response is truncated. */
  List<String> rest() throws IOException {
    try (lines) {
      return lines.lines().toList();
    }
  }

  @Override
  public void close() throws IOException {
    response.body().close();
  }
}
