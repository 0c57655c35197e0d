package io.ottla.cluster.kit;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.NodeSecrets;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The HTTP client of the tests. It uses the CLI's transport, whose results show whether a request may have had an
 * effect. This class is thread-safe.
 */
public final class Http {
  private final HttpTransport transport;

  /** Creates a client without credentials. */
  public Http() {
    this(() -> NodeSecrets.NONE, null);
  }

  /** Creates a client that authenticates with the account. */
  public Http(Account account) {
    transport = account.transport();
  }

  /** Creates a client for the internal endpoints of nodes. The certificate is null if the nodes do not use TLS. */
  Http(Supplier<NodeSecrets> secrets, @Nullable NodeCertificate certificate) {
    transport = new HttpTransport(secrets, certificate);
  }

  public Result get(String url, String accept, Duration limit) {
    return exchange(url, Call.get("", accept), limit);
  }

  public Result post(String url, String contentType, String body, Duration limit) {
    return exchange(url, new Call("POST", "", "*/*", contentType, body.getBytes(StandardCharsets.UTF_8)), limit);
  }

  public Result delete(String url, Duration limit) {
    return exchange(url, new Call("DELETE", "", "*/*", "", new byte[0]), limit);
  }

  /** Sends a value as JSON. */
  public Result send(String method, String url, Object body, Map<String, String> headers, Duration limit) {
    return exchange(url, new Call(method, "", "*/*", "application/json", WireJson.write(body), headers, false), limit);
  }

  private Result exchange(String url, Call call, Duration limit) {
    try {
      return transport.exchange(URI.create(url), call, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Result.NoResponse("interrupted");
    }
  }

  /** Sends a GET request and returns the JSON body. The response must have status 200. */
  public JsonNode getJson(String url, Duration limit) {
    return answered(url, get(url, "*/*", limit)).json();
  }

  /** Returns the response. Throws {@link UnansweredException} if there is none or its status is not 200. */
  public static Reply answered(String url, Result result) {
    if (result instanceof Result.Responded(Reply reply) && reply.status() == 200) {
      return reply;
    }
    throw new UnansweredException(url + ": " + text(result));
  }

  /** Formats a result for a failure message. */
  public static String text(Result result) {
    return result instanceof Result.Responded(Reply reply) ? reply.status() + " " + reply.text() : result.toString();
  }
}
