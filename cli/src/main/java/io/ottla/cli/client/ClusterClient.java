package io.ottla.cli.client;

import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.security.ClientCredentials;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A REST client with failover across a list of brokers. Any broker can serve any request, so the client uses the first
 * broker that it can reach. It retries on the next broker only if the request was definitely not sent or is safe to
 * repeat. Thread-safe.
 */
public final class ClusterClient {
  public static final String V2 = "application/vnd.kafka.v2+json";
  public static final String JSON = "application/json";
  private static final String CLUSTERS = "/v3/clusters";
  private static final Duration DISCOVERY_INTERVAL = Duration.ofMinutes(1);
  private final HttpTransport transport;
  private final List<URI> servers;
  private final Duration timeout;
  private final Consumer<String> warnings;
  private final @Nullable VersionCheck versionCheck;
  private volatile @Nullable String clusterPath;
  /** The index of the broker to try first, which is the last one that responded without a server error. */
  private final AtomicInteger preferred = new AtomicInteger();
  private final AtomicLong nextDiscoveryNs = new AtomicLong(System.nanoTime());

  public ClusterClient(List<URI> servers, Duration timeout) {
    this(servers, timeout, warning -> {}, ClientCredentials.NONE);
  }

  /** Creates a client for the nodes' internal endpoints. */
  public ClusterClient(HttpTransport transport, List<URI> servers, Duration timeout) {
    this(transport, servers, timeout, warning -> {});
  }

  /**
   * @param warnings receives the text of each {@code Warning} header of every response
   */
  public ClusterClient(List<URI> servers, Duration timeout, Consumer<String> warnings, ClientCredentials credentials) {
    this(new HttpTransport(credentials), servers, timeout, warnings);
  }

  public ClusterClient(HttpTransport transport, List<URI> servers, Duration timeout, Consumer<String> warnings) {
    this(transport, servers, timeout, warnings, null);
  }

  private ClusterClient(HttpTransport transport, List<URI> servers, Duration timeout, Consumer<String> warnings,
      @Nullable VersionCheck versionCheck) {
    this.transport = transport;
    if (servers.isEmpty())
      throw new IllegalArgumentException("no servers");
    this.servers = new CopyOnWriteArrayList<>(servers);
    this.timeout = timeout;
    this.warnings = warnings;
    this.versionCheck = versionCheck;
  }

  /** Returns a client whose requests throw a {@link CommandFailure}, and change nothing, if the cluster is too old. */
  public ClusterClient withVersionCheck() {
    return new ClusterClient(transport, servers, timeout, warnings, new VersionCheck(transport));
  }

  /** Discovers the cluster's other brokers and adds those that are currently reachable as fallback servers. */
  public void discoverBrokers() throws InterruptedException {
    for (JsonNode broker : get(cluster() + "/brokers").path("data")) {
      String host = broker.path("host").asString("");
      URI url = URI.create(servers.getFirst().getScheme() + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
          + broker.path("port").asInt(0));
      if (url.getHost() != null && !servers.contains(url) && isInCluster(url)) {
        servers.add(url);
      }
    }
  }

  /** Starts {@link #discoverBrokers} in the background, unless this method has started it within the last minute. */
  public void refreshBrokers() {
    long now = System.nanoTime();
    long due = nextDiscoveryNs.get();
    if (now - due < 0 || !nextDiscoveryNs.compareAndSet(due, now + DISCOVERY_INTERVAL.toNanos()))
      return;
    Thread.ofVirtual().name("brokers").start(() -> {
      try {
        discoverBrokers();
      } catch (CommandFailure | IllegalArgumentException | InterruptedException e) {
        // Continue with the brokers that are already known.
      }
    });
  }

  /**
   * Returns whether the server at this URL belongs to this cluster. An advertised address such as localhost may lead to
   * a different cluster from this machine.
   */
  private boolean isInCluster(URI url) throws InterruptedException {
    return transport.exchange(url, Call.get(cluster(), JSON), timeout) instanceof Result.Responded(Reply reply)
        && reply.ok();
  }

  /** Returns the base path of the cluster's v3 resources, {@code /v3/clusters/ID}. */
  public String cluster() {
    String path = clusterPath;
    if (path == null) {
      path = CLUSTERS + "/" + segment(get(CLUSTERS).path("data").path(0).path("cluster_id").asString());
      clusterPath = path;
    }
    return path;
  }

  public String clusterId() {
    return cluster().substring(CLUSTERS.length() + 1);
  }

  public Duration timeout() {
    return timeout;
  }

  /** Sends a GET request and returns the JSON body. Throws a {@link CommandFailure} unless the status is 2xx. */
  public JsonNode get(String path) {
    return checked(read(path, "*/*")).json();
  }

  /** Returns the elements of a v3 collection. The path is relative to the cluster's path. */
  public JsonNode list(String path) {
    return checked(read(cluster() + path, "*/*")).json().path("data");
  }

  /** Changes a v3 resource, whose path is relative to the cluster's path. Throws unless the status is 2xx. */
  public Reply change(String method, String path, Object body) {
    return checked(write(method, cluster() + path, body));
  }

  /** Sends a GET request and returns the first response that any server gives, regardless of its status. */
  public Reply read(String path, String accept) {
    return call(Call.get(path, accept), true, timeout);
  }

  /** Same as {@link #read(String, String)}, but with a separate timeout, for example for a long poll. */
  public Reply read(String path, String accept, Duration limit) {
    return call(Call.get(path, accept), true, limit);
  }

  /** Same as {@link #read(String, String, Duration)}, but the response has only the status and the headers. */
  public Reply head(String path, String accept, Duration limit) {
    return call(new Call("HEAD", path, accept, "", new byte[0], Map.of(), true), true, limit);
  }

  /** Sends a request that changes state. It is not retried elsewhere once a server may have received it. */
  public Reply write(String method, String path, Object body) {
    return write(method, path, body, timeout);
  }

  /** Same as {@link #write(String, String, Object)}, but with a separate timeout. */
  public Reply write(String method, String path, Object body, Duration limit) {
    byte[] bytes = body instanceof String text && text.isEmpty() ? new byte[0] : bytes(body);
    return call(new Call(method, path, JSON, JSON, bytes), false, limit);
  }

  /** Shows a warning of the CLI in the same way as those of the server. */
  public void warn(String text) {
    warnings.accept(text);
  }

  private void reportWarnings(HttpHeaders headers) {
    headers.allValues("Warning").forEach(text -> warnings.accept(text.replaceFirst("^299 - ", "")));
  }

  /**
   * Sends a request to one server, without failover. An offset of 0 selects the server that last responded without a
   * server error, and a caller rotates through the other servers by incrementing {@code serverOffset}.
   */
  public Result attempt(Call call, int serverOffset, Duration limit) throws InterruptedException {
    return exchange(call, Math.floorMod(preferred.get() + serverOffset, servers.size()), limit);
  }

  /** Returns the known servers, starting with the one that last responded without a server error. */
  public List<URI> servers() {
    List<URI> ordered = new ArrayList<>(servers);
    Collections.rotate(ordered, -preferred.get());
    return ordered;
  }

  /** Opens a streaming response at one of the {@link #servers}, as {@link HttpTransport#open} does. */
  public LineStream open(URI server, Call call, Duration silenceLimit) throws IOException, InterruptedException {
    LineStream stream = transport.open(server, call, silenceLimit);
    reportWarnings(stream.headers());
    return stream;
  }

  private Result exchange(Call call, int index, Duration limit) throws InterruptedException {
    URI server = servers.get(index);
    boolean isRead = call.method().equals("GET");
    Optional<Result> unchecked = versionCheck == null || isRead ? Optional.empty() : versionCheck.query(server, limit);
    Result result = unchecked.isPresent() ? unchecked.get() : transport.exchange(server, call, limit);
    if (result instanceof Result.Responded(Reply reply)) {
      if (versionCheck != null && isRead)
        versionCheck.afterRead(call, reply, limit);
      reportWarnings(reply.headers());
      if (reply.status() < 500)
        preferred.set(index);
    }
    return result;
  }

  private Reply call(Call call, boolean retriable, Duration limit) {
    Map<URI, String> reasons = new LinkedHashMap<>();
    boolean seen = false;
    int first = preferred.get();
    for (int serverOffset = 0; serverOffset < servers.size(); serverOffset++) {
      int index = (first + serverOffset) % servers.size();
      Result result = interruptibly(call, index, limit);
      switch (result) {
        case Result.Responded responded -> {
          return responded.reply();
        }
        case Result.NotSent notSent -> reasons.put(servers.get(index), notSent.reason());
        case Result.NoResponse noResponse -> {
          String reason = noResponse.reason();
          reasons.put(servers.get(index), reason);
          seen = true;
          if (!retriable) {
            throw new OutcomeUnknown(call.method() + " " + call.path() + ": " + reason + "; the outcome is unknown");
          }
        }
      }
    }
    throw unreachable(ServerUnreachable.describe(reasons), seen);
  }

  private Result interruptibly(Call call, int index, Duration limit) {
    try {
      return exchange(call, index, limit);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted");
    }
  }

  /** Returns the failure to report when no server responded. */
  public ServerUnreachable unreachable(String reason, boolean connected) {
    String names = String.join(", ", servers.stream().map(URI::toString).toList());
    return new ServerUnreachable((connected ? "no response from " : "cannot reach ") + names + ": " + reason,
        hint(reason));
  }

  private static String hint(String reason) {
    if (reason.contains("certificate_required") || reason.contains("bad_certificate")) {
      return "the broker requires a client certificate that it trusts: specify one with --cert and --key";
    }
    if (reason.contains("certification path")) {
      return "the broker's certificate is not trusted: specify its CA with --ca-file";
    }
    if (reason.contains("EOF reached") || reason.contains("received no bytes") || reason.contains("Connection reset")) {
      return "the server closed the connection: check that --server has a broker's HTTP port, such as 8082, and not "
          + "its Kafka port, and that the broker is running";
    }
    return "check that the cluster is running: `ottla status` shows the local cluster, `--server URL` selects another "
        + "cluster"
        + (reason.contains("connect timed out") ? ", --connect-timeout sets a longer timeout" : "");
  }

  /** Returns the response if its status is 2xx, and otherwise throws the corresponding {@link CommandFailure}. */
  public static Reply checked(Reply reply) {
    if (reply.ok())
      return reply;
    throw failure(reply);
  }

  /** Converts an error response to a command failure with the matching exit code. */
  public static CommandFailure failure(Reply reply) {
    int exitCode = exitCode(reply.status());
    if (reply.outcome().equals("unknown")) {
      exitCode = ExitCode.UNKNOWN_OUTCOME;
    } else if (reply.outcome().equals("refused") && exitCode == ExitCode.UNKNOWN_OUTCOME) {
      exitCode = ExitCode.UNREACHABLE;
    }
    return new CommandFailure(exitCode,
        reply.errorMessage() + " (" + reply.status() + ", error_code " + reply.errorCode() + ")");
  }

  private static int exitCode(int status) {
    return switch (status) {
      case 401, 403 -> ExitCode.DENIED;
      case 404 -> ExitCode.NOT_FOUND;
      case 409 -> ExitCode.CONFLICT;
      case 408, 504 -> ExitCode.UNKNOWN_OUTCOME;
      case 429, 503 -> ExitCode.UNREACHABLE;
      default -> ExitCode.FAILED;
    };
  }

  /** Percent-encodes a name for use as one path segment. */
  public static String segment(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }

  private static byte[] bytes(Object body) {
    return Json.compact(body).getBytes(StandardCharsets.UTF_8);
  }
}
