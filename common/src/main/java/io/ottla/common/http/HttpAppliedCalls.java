package io.ottla.common.http;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.replica.AppliedResponse;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.common.wire.replica.LogEndsRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import reactor.netty.resources.LoopResources;

/**
 * An HTTP client that queries brokers for their applied metadata index, their identity or their logs. It uses its
 * own connections, so that bulk data cannot delay the queries. This class is thread-safe.
 */
public final class HttpAppliedCalls implements AutoCloseable {
  private static final int CONNECTIONS_PER_PEER = 16;
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(10);

  private final LoopResources loops = PeerClient.loops("applied", 1);
  private final Map<Endpoint, PeerClient> clients = new ConcurrentHashMap<>();
  private final NodeFaults faults;
  private final NodeCredentials credentials;

  public HttpAppliedCalls(NodeFaults faults, NodeCredentials credentials) {
    this.credentials = credentials;
    this.faults = faults;
  }

  /** Completes with whether the broker applies the entry within {@code maxWaitMs}. Never completes exceptionally. */
  public CompletableFuture<Boolean> haveApplied(Endpoint at, long index, long maxWaitMs) {
    return client(at)
        .get(AppliedResponse.PATH + "?index=" + index + "&maxWaitMs=" + maxWaitMs, Duration.ofMillis(2 * maxWaitMs))
        .handle((response, failure) -> response != null && hasApplied(response, index));
  }

  /** Completes with the reason why a broker's process has not responded at an address, or empty if it has. */
  public CompletableFuture<Optional<String>> verifyAddress(Endpoint at, BrokerIdentity expected) {
    return client(at).postJson(BrokerIdentity.PATH, expected, IDENTITY_TIMEOUT)
        .thenApply(response -> response.ok() ? Optional.<String>empty() : Optional.of(response.error().message()))
        .exceptionally(
            failure -> Optional
                .of(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
  }

  /** Completes with a broker's logs, or empty without a valid response in time. Never completes exceptionally. */
  public CompletableFuture<Optional<ReportLogsRequest>> logEnds(Endpoint at, LogEndsRequest query, Duration timeout) {
    return client(at).postJson(LogEndsRequest.PATH, query, timeout).handle((response, _) -> {
      try {
        return response != null && response.ok() ? Optional.of(response.json(ReportLogsRequest.class))
            : Optional.empty();
      } catch (IOException e) {
        return Optional.empty();
      }
    });
  }

  private PeerClient client(Endpoint at) {
    return clients.computeIfAbsent(at,
        to -> new PeerClient("applied", to.host(), to.port(), CONNECTIONS_PER_PEER, loops, faults, credentials));
  }

  private static boolean hasApplied(PeerResponse response, long index) {
    try {
      return response.ok() && response.json(AppliedResponse.class).index() >= index;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    clients.values().forEach(PeerClient::close);
    loops.dispose();
  }
}
