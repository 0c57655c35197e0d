package io.ottla.benchmarks.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** A minimal blocking HTTP/1.1 client on one keep-alive connection, which leaves the CPUs to the brokers. */
public final class HttpConnection implements Closeable {
  public static final String JSON = "Content-Type: application/json";
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final String host;
  private final Socket socket;
  private final InputStream in;

  /** @param headers the headers by their lowercase names */
  @SuppressWarnings("ArrayRecordComponent") // Responses are large, and are never compared.
  public record Response(int status, Map<String, String> headers, byte[] body) {
    public String text() {
      return new String(body, UTF_8);
    }

    public JsonNode json() throws IOException {
      return MAPPER.readTree(body);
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
    socket = new Socket(url.getHost(), url.getPort());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) timeout.toMillis());
    in = new BufferedInputStream(socket.getInputStream());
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

  /**
   * Sends a request, and returns the response with any status.
   *
   * @param headers header lines that are separated by CRLF
   * @param body text in ASCII
   */
  public Response exchange(String method, String path, String headers, String body) throws IOException {
    socket.getOutputStream().write((method + " " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers
        + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
    int status = Integer.parseInt(line().substring("HTTP/1.1 ".length(), "HTTP/1.1 200".length()));
    Map<String, String> received = new HashMap<>();
    for (String header = line(); !header.isEmpty(); header = line()) {
      int colon = header.indexOf(':');
      received.put(header.substring(0, colon).toLowerCase(Locale.ROOT), header.substring(colon + 1).strip());
    }
    String length = received.get("content-length");
    return new Response(status, received,
        status == 204 ? new byte[0] : length == null ? chunks() : bytes(Integer.parseInt(length)));
  }

  private byte[] chunks() throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    int size;
    do {
      size = Integer.parseInt(line(), 16);
      body.write(bytes(size));
      line();
    } while (size > 0);
    return body.toByteArray();
  }

  private byte[] bytes(int count) throws IOException {
    byte[] bytes = new byte[count];
    if (in.readNBytes(bytes, 0, count) < count) {
      throw new EOFException(host + " closed the connection");
    }
    return bytes;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException(host + " closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
