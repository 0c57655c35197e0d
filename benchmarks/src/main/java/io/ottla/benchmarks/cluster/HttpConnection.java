package io.ottla.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.cli.bench.Connection;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonFailure;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.MessageHeaders;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.io.support.ClassicRequestBuilder;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Sends text requests on one {@link Connection} of {@code ottla bench}, and keeps each whole response. */
public final class HttpConnection implements Closeable {
  private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();

  private final String host;
  private final Connection connection;

  @SuppressWarnings("ArrayRecordComponent") // Responses are large, and are never compared.
  public record Response(int status, MessageHeaders headers, byte[] body) {
    public String text() {
      return new String(body, UTF_8);
    }

    public JsonNode json() throws IOException {
      try {
        return MAPPER.readTree(body);
      } catch (JacksonException e) {
        throw JsonFailure.checked(e);
      }
    }

    /** Fails unless the status is 2xx. */
    public Response ok() {
      if (status / 100 != 2) {
        throw new BenchmarkFailure("A request failed with status " + status + ": " + text());
      }
      return this;
    }
  }

  public HttpConnection(URI url) throws IOException {
    this(url, Wait.TIMEOUT);
  }

  private HttpConnection(URI url, Duration timeout) throws IOException {
    host = url.getAuthority();
    connection = new Connection(url, timeout);
  }

  /** Sends one JSON request on a new connection, and returns the response with any status. */
  public static Response once(String method, String url, String body, Duration timeout) throws IOException {
    URI uri = URI.create(url);
    try (HttpConnection connection = new HttpConnection(uri, timeout)) {
      return connection.exchange(method, url.substring(url.indexOf(uri.getRawPath(), "http://".length())), JSON, body);
    }
  }

  /** Sends a JSON request, which must succeed. */
  public Response request(String method, String path, String body) throws IOException {
    return exchange(method, path, JSON, body).ok();
  }

  /** Sends a request, and returns the response with any status. */
  public Response exchange(String method, String path, Map<String, String> headers, String body) throws IOException {
    byte[] bytes = body.getBytes(UTF_8);
    ClassicRequestBuilder request = ClassicRequestBuilder.create(method).setPath(path).addHeader("Host", host)
        .addHeader("Content-Length", Integer.toString(bytes.length)).setEntity(bytes, null);
    headers.forEach(request::addHeader);
    try {
      ClassicHttpResponse response = connection.exchange(request.build());
      HttpEntity entity = response.getEntity();
      return new Response(response.getCode(), response,
          entity == null ? new byte[0] : EntityUtils.toByteArray(entity, Integer.MAX_VALUE));
    } catch (HttpException e) {
      throw new IOException(host + " sent an invalid response", e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
