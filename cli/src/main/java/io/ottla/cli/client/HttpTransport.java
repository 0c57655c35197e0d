package io.ottla.cli.client;

import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.formats.security.CallerSession;
import io.ottla.formats.security.NodeSecrets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends an HTTP request to one server. Failures are classified by whether the server may have received the request,
 * which determines whether a write can be retried safely. Thread-safe.
 */
public final class HttpTransport {
  private static final String SESSION_HEADER = "Ottla-Session";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  /** Longer than without TLS, because the JDK includes the handshake, which needs CPU time on both sides. */
  private static final Duration TLS_CONNECT_TIMEOUT = Duration.ofSeconds(15);

  static {
    // Disable the JDK client's automatic retry of a GET after a broken connection. Retrying a consumer's poll would
    // lose the records of the first response.
    System.setProperty("jdk.httpclient.redirects.retrylimit", "1");
    System.setProperty("jdk.httpclient.disableRetryConnect", "true");
  }

  private final HttpClient client;
  private final @Nullable String authorization;
  private final Supplier<NodeSecrets> secrets;
  private final @Nullable NodeCertificate certificate;
  private final Map<String, CallerSession> sessions = new ConcurrentHashMap<>();
  /** The addresses of nodes that were found not to use TLS. */
  private final Set<String> plain = ConcurrentHashMap.newKeySet();

  public HttpTransport() {
    this(ClientCredentials.NONE);
  }

  /** Creates a transport for client listeners. */
  public HttpTransport(ClientCredentials credentials) {
    this(credentials, defaultConnectTimeout(credentials.trust() != null));
  }

  /** @param connectTimeout how long a connection, including its TLS handshake, may take */
  public HttpTransport(ClientCredentials credentials, Duration connectTimeout) {
    this(credentials.authorization(), credentials.trust(), () -> NodeSecrets.NONE, null, connectTimeout);
  }

  /**
   * Makes the JDK's client read 256 KiB at a time instead of 16 KiB, which saves CPU time on large responses. Each
   * connection holds such a buffer. The setting applies to the whole process, and must precede the first transport.
   */
  public static void useLargeBuffers() {
    System.setProperty("jdk.httpclient.bufsize", Integer.toString(256 * 1024));
  }

  public static Duration defaultConnectTimeout(boolean tls) {
    return tls ? TLS_CONNECT_TIMEOUT : CONNECT_TIMEOUT;
  }

  /**
   * @param secrets supplies the secrets that authenticate requests between nodes; empty if the nodes use none
   */
  public HttpTransport(Supplier<NodeSecrets> secrets) {
    this(secrets, null);
  }

  /**
   * @param certificate the TLS configuration for internal listeners, or null if they do not use TLS
   */
  public HttpTransport(Supplier<NodeSecrets> secrets, @Nullable NodeCertificate certificate) {
    this(null, certificate == null ? null : certificate.tls(), secrets, certificate,
        defaultConnectTimeout(certificate != null));
  }

  private HttpTransport(@Nullable String authorization, @Nullable SSLContext trust, Supplier<NodeSecrets> secrets,
      @Nullable NodeCertificate certificate, Duration connectTimeout) {
    this.authorization = authorization;
    this.secrets = secrets;
    this.certificate = certificate;
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(connectTimeout);
    this.client = (trust == null ? builder : builder.sslContext(trust)).build();
  }

  /** Returns whether a new connection to the server starts with a TLS handshake. */
  public boolean usesTls(URI server) {
    return "https".equals(server.getScheme())
        || (certificate != null && certificate.isFor(server) && !plain.contains(server.getAuthority()));
  }

  public sealed interface Result {
    /** The server sent a response, which may have any status. */
    record Responded(Reply reply) implements Result {}

    /** The request was definitely not processed, usually because no connection could be established. */
    record NotSent(String reason) implements Result {}

    /** The connection broke or the request timed out, and the server may have received the request. */
    record NoResponse(String reason) implements Result {}
  }

  /**
   * An HTTP request that can be sent to any server. The path includes the query, and the body may be empty.
   *
   * @param headers additional request headers
   * @param again whether to retry once if the connection breaks, since the server may have just closed the connection
   */
  public record Call(String method, String path, String accept, String contentType, byte[] body,
      Map<String, String> headers, boolean again) {
    public Call(String method, String path, String accept, String contentType, byte[] body) {
      this(method, path, accept, contentType, body, Map.of(), false);
    }

    public static Call get(String path, String accept) {
      return new Call("GET", path, accept, "", new byte[0], Map.of(), true);
    }

    /** Returns a copy of this request that is never retried. */
    public Call once() {
      return new Call(method, path, accept, contentType, body, headers, false);
    }

    /** Returns a copy of this request with an additional header. */
    public Call with(String header, String value) {
      Map<String, String> all = new HashMap<>(headers);
      all.put(header, value);
      return new Call(method, path, accept, contentType, body, Map.copyOf(all), again);
    }
  }

  /** Sends the request and waits at most {@code timeout} for the complete response. */
  public Result exchange(URI server, Call call, Duration timeout) throws InterruptedException {
    CallerSession known = sessions.get(server.getAuthority());
    if (known == null && !secrets.get().all().isEmpty()) {
      // Authenticate first, because nodes count and report requests that carry no session signature.
      known = startSession(server, timeout);
    }
    Result result = send(server, call, timeout, known);
    if (result instanceof Result.Responded(Reply reply) && reply.status() == 400
        && reply.text().contains("requires TLS")) {
      return new Result.NotSent("the server requires TLS; use an https:// URL or, for an internal listener, set"
          + " OTTLA_SSL_BUNDLE_INTERNAL as for a node");
    }
    if (!requiresSecret(result)) {
      return result;
    }
    CallerSession newSession = startSession(server, timeout);
    Result again = newSession == null ? result : send(server, call, timeout, newSession);
    return requiresSecret(again)
        ? new Result.NotSent("the node requires a secret; set OTTLA_CONTROLLER_SECRET_FILE or "
            + "OTTLA_BROKER_SECRET_FILE to a file with a secret that the node accepts")
        : again;
  }

  /**
   * Sends a request to a client listener and returns as soon as the response's headers have arrived.
   *
   * @param silenceLimit how long to wait for the headers, and then for each part of the body
   * @throws IOException if no response arrives; the message is suitable for the user
   */
  public LineStream open(URI server, Call call, Duration silenceLimit) throws IOException, InterruptedException {
    HttpRequest request = request(call, silenceLimit).uri(resolve(server, call.path())).build();
    try {
      return new LineStream(server, client.send(request, HttpResponse.BodyHandlers.ofPublisher()), silenceLimit);
    } catch (IOException | UnresolvedAddressException e) {
      throw new IOException(reason(e), e);
    }
  }

  private static boolean requiresSecret(Result result) {
    return result instanceof Result.Responded(Reply reply) && reply.status() == 401
        && reply.headers().firstValue("WWW-Authenticate").filter(SESSION_HEADER::equals).isPresent();
  }

  /** Starts an authenticated session with a node. Returns null if the handshake fails. */
  private @Nullable CallerSession startSession(URI server, Duration timeout) throws InterruptedException {
    CallerSession.Hello hello = CallerSession.Hello.of(secrets.get(), UUID.randomUUID().toString(), "");
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout)
        .header(SESSION_HEADER, hello.text()).POST(HttpRequest.BodyPublishers.noBody());
    try {
      CallerSession session = hello.complete(send(server, resolve(server, "/").resolve("/session"), request)
          .headers().firstValue(SESSION_HEADER).orElse(""));
      if (session != null) {
        sessions.put(server.getAuthority(), session);
      }
      return session;
    } catch (IOException e) {
      return null;
    }
  }

  private Result send(URI server, Call call, Duration timeout, @Nullable CallerSession session)
      throws InterruptedException {
    URI uri = resolve(server, call.path());
    HttpRequest.Builder request = request(call, timeout);
    if (session != null) {
      request.header(SESSION_HEADER, session.sign(call.method(),
          uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()), call.body()).text());
    }
    try {
      HttpResponse<byte[]> response = send(server, uri, request);
      return new Result.Responded(new Reply(server, response.statusCode(), response.headers(), response.body()));
    } catch (ConnectException | HttpConnectTimeoutException | UnresolvedAddressException | SSLHandshakeException e) {
      return new Result.NotSent(reason(e));
    } catch (IOException e) {
      return call.again() && !(e instanceof HttpTimeoutException)
          ? send(server, call.once(), timeout, session)
          : new Result.NoResponse(reason(e));
    }
  }

  /**
   * Sends the request, over TLS if a node certificate applies to the server. Falls back to plaintext if TLS is optional
   * and the node does not use it.
   */
  private HttpResponse<byte[]> send(URI server, URI uri, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    NodeCertificate nodeCertificate =
        certificate == null || !certificate.isFor(server) || plain.contains(server.getAuthority())
            ? null : certificate;
    URI url = nodeCertificate == null ? uri : URI.create(uri.toString().replaceFirst("^http:", "https:"));
    try {
      return client.send(request.uri(url).build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (SSLException e) {
      boolean withoutTls = String.valueOf(e.getMessage()).contains("nrecognized SSL message");
      if (nodeCertificate == null || !nodeCertificate.optional() || !withoutTls) {
        throw e;
      }
      plain.add(server.getAuthority());
      return send(server, uri, request);
    }
  }

  private HttpRequest.Builder request(Call call, Duration timeout) {
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout).header("Accept", call.accept());
    call.headers().forEach(request::header);
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    return call.body().length == 0 ? request.method(call.method(), HttpRequest.BodyPublishers.noBody())
        : request.header("Content-Type", call.contentType()).method(call.method(),
            HttpRequest.BodyPublishers.ofByteArray(call.body()));
  }

  private static URI resolve(URI server, String path) {
    String base = server.toString();
    return URI.create((base.endsWith("/") ? base.substring(0, base.length() - 1) : base) + path);
  }

  private static String reason(Exception e) {
    Throwable root = e;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = root.getMessage();
    return switch (e) {
      case HttpConnectTimeoutException timeout -> "connect timed out";
      case ConnectException connect ->
          root instanceof UnresolvedAddressException ? "unknown host" : "connection refused";
      case SSLHandshakeException handshake -> "TLS handshake failed: " + message;
      case UnresolvedAddressException unresolved -> "unknown host";
      case HttpTimeoutException timeout -> "the request timed out";
      default -> message == null ? e.getClass().getSimpleName() : message;
    };
  }
}
