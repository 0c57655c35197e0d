package io.ottla.cli.client;

import io.ottla.cli.security.Login;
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
 * One HTTP exchange with one server, its failures sorted by the only question that matters to a writer: can the server
 * have seen the request? Safe for use by many threads.
 */
public final class HttpTransport {
  private static final String SESSION_HEADER = "Ottla-Session";
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  /** The JDK counts the TLS handshake as part of connecting, and a handshake needs CPU time on both sides. */
  private static final Duration TLS_CONNECT_TIMEOUT = Duration.ofSeconds(15);

  static {
    // Else it repeats every GET by itself when the connection breaks: that would lose the records of a consumer's poll.
    System.setProperty("jdk.httpclient.redirects.retrylimit", "1");
    System.setProperty("jdk.httpclient.disableRetryConnect", "true");
  }

  private final HttpClient client;
  private final @Nullable String authorization;
  private final Supplier<NodeSecrets> secrets;
  private final @Nullable NodeCertificate certificate;
  private final Map<String, CallerSession> sessions = new ConcurrentHashMap<>();
  /** Nodes that were found to have no TLS. */
  private final Set<String> plain = ConcurrentHashMap.newKeySet();

  /** As nobody in particular. */
  public HttpTransport() {
    this(Login.NONE);
  }

  /** For clients' listeners. */
  public HttpTransport(Login login) {
    this(login, defaultConnectTimeout(login.trust() != null));
  }

  /** @param connectTimeout how long a connection, including its TLS handshake, may take */
  public HttpTransport(Login login, Duration connectTimeout) {
    this(login.authorization(), login.trust(), () -> NodeSecrets.NONE, null, connectTimeout);
  }

  /** The connect timeout unless the user specifies one. */
  public static Duration defaultConnectTimeout(boolean tls) {
    return tls ? TLS_CONNECT_TIMEOUT : CONNECT_TIMEOUT;
  }

  /** @param secrets of nodes, empty where none has one */
  public HttpTransport(Supplier<NodeSecrets> secrets) {
    this(secrets, null);
  }

  /** As the other, with a certificate where nodes talk TLS. */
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

  /** What became of an exchange. */
  public sealed interface Result {
    /** The server answered, with whatever status. */
    record Answered(Reply reply) implements Result {}

    /** The connection could not be made: the server has seen nothing. */
    record NotSent(String reason) implements Result {}

    /** The connection broke, or time ran out, after the request may have arrived. */
    record NoAnswer(String reason) implements Result {}
  }

  /**
   * A request to be made of any one server: the path with its query, and the body if there is one.
   *
   * @param again whether it is sent once more when its connection breaks, which the server may just have closed
   */
  public record Call(String method, String path, String accept, String contentType, byte[] body, boolean again) {
    public Call(String method, String path, String accept, String contentType, byte[] body) {
      this(method, path, accept, contentType, body, false);
    }

    public static Call get(String path, String accept) {
      return new Call("GET", path, accept, "", new byte[0], true);
    }

    /** The same, but never sent again. */
    public Call once() {
      return new Call(method, path, accept, contentType, body);
    }
  }

  /** Makes the call and waits for the whole answer, {@code timeout} at most. */
  public Result exchange(URI server, Call call, Duration timeout) throws InterruptedException {
    CallerSession known = sessions.get(server.getAuthority());
    if (known == null && !secrets.get().all().isEmpty()) {
      known = begin(server, timeout); // nodes count and report calls without one
    }
    Result result = send(server, call, timeout, known);
    if (result instanceof Result.Answered(Reply reply) && reply.status() == 400
        && reply.text().contains("requires TLS")) {
      return new Result.NotSent("it talks only TLS; name it with https://, or, if it is for nodes only, set"
          + " OTTLA_SSL_BUNDLE_INTERNAL as for a node");
    }
    if (!asksForSecret(result)) {
      return result;
    }
    CallerSession begun = begin(server, timeout);
    Result again = begun == null ? result : send(server, call, timeout, begun);
    return asksForSecret(again)
        ? new Result.NotSent("it answers only those who know its secret, and OTTLA_CONTROLLER_SECRET_FILE or"
            + " OTTLA_BROKER_SECRET_FILE names none that it accepts")
        : again;
  }

  private static boolean asksForSecret(Result result) {
    return result instanceof Result.Answered(Reply reply) && reply.status() == 401
        && reply.headers().firstValue("WWW-Authenticate").filter(SESSION_HEADER::equals).isPresent();
  }

  /** Null when this node cannot be convinced. */
  private @Nullable CallerSession begin(URI server, Duration timeout) throws InterruptedException {
    CallerSession.Hello hello = CallerSession.Hello.of(secrets.get(), UUID.randomUUID().toString(), "");
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout)
        .header(SESSION_HEADER, hello.text()).POST(HttpRequest.BodyPublishers.noBody());
    try {
      CallerSession session = hello.answered(send(server, resolve(server, "/").resolve("/session"), request)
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
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout).header("Accept", call.accept());
    if (session != null) {
      request.header(SESSION_HEADER, session.sign(call.method(),
          uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery()), call.body()).text());
    }
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    if (call.body().length == 0) {
      request.method(call.method(), HttpRequest.BodyPublishers.noBody());
    } else {
      request.header("Content-Type", call.contentType()).method(call.method(),
          HttpRequest.BodyPublishers.ofByteArray(call.body()));
    }
    try {
      HttpResponse<byte[]> response = send(server, uri, request);
      return new Result.Answered(new Reply(server, response.statusCode(), response.headers(), response.body()));
    } catch (ConnectException | HttpConnectTimeoutException | UnresolvedAddressException | SSLHandshakeException e) {
      return new Result.NotSent(reason(e));
    } catch (IOException e) {
      return call.again() && !(e instanceof HttpTimeoutException)
          ? send(server, call.once(), timeout, session)
          : new Result.NoAnswer(reason(e));
    }
  }

  /** Over TLS, if nodes talk it. */
  private HttpResponse<byte[]> send(URI server, URI uri, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    NodeCertificate shown = certificate == null || !certificate.isFor(server) || plain.contains(server.getAuthority())
        ? null : certificate;
    URI url = shown == null ? uri : URI.create(uri.toString().replaceFirst("^http:", "https:"));
    try {
      return client.send(request.uri(url).build(), HttpResponse.BodyHandlers.ofByteArray());
    } catch (SSLException e) {
      boolean withoutTls = String.valueOf(e.getMessage()).contains("nrecognized SSL message");
      if (shown == null || !shown.optional() || !withoutTls) {
        throw e;
      }
      plain.add(server.getAuthority());
      return send(server, uri, request);
    }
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
      case HttpTimeoutException timeout -> "no answer in time";
      default -> message == null ? e.getClass().getSimpleName() : message;
    };
  }
}
