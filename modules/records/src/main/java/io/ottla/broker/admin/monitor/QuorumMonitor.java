package io.ottla.broker.admin.monitor;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.monitor.NodeQueries.Address;
import io.ottla.broker.admin.monitor.QuorumView.Members;
import io.ottla.common.security.AclOperation;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries each controller for its own status, which works without a leader. The monitor has no thread: requests and
 * open event streams drive it, so it costs nothing while no console is open. Thread-safe.
 */
public final class QuorumMonitor {
  static final long POLL_INTERVAL_MS = 200;
  /** Longer than a request waits, so that a busy controller is not reported as failed. */
  private static final long POLL_WAIT_MS = 1_500;
  /** After a pause in polling of this length, the responses are too old to compare new ones with. */
  static final long STALE_MS = 2_000;

  private final NodeQueries nodes;
  private final List<Address> bootstrap;
  private final Supplier<String> clusterId;
  private final TermHistory history;
  private final MonotonicClock clock;
  private volatile Members members = Members.UNKNOWN;

  private final Map<Address, Optional<QuorumStatusResponse>> latest = new HashMap<>();
  private final Set<Address> inFlight = new HashSet<>();
  private long polledMs;
  private ClusterEvent.@Nullable QuorumChanged state;

  public QuorumMonitor(NodeQueries nodes, List<Address> bootstrap, Supplier<String> clusterId, TermHistory history,
      MonotonicClock clock) {
    this.nodes = nodes;
    this.bootstrap = List.copyOf(bootstrap);
    this.clusterId = clusterId;
    this.history = history;
    this.clock = clock;
    this.polledMs = clock.millis() - STALE_MS;
  }

  /** Queries all controllers, and returns within a second. */
  public QuorumView describe(AuthorizedAdmin cluster) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    long deadlineMs = clock.millis() + Responses.WAIT_MS;
    Set<Address> known = controllers();
    List<QuorumStatusResponse> responses = new ArrayList<>(queryAll(known.stream(), Responses.WAIT_MS));
    members = members.updatedBy(responses);
    // The responses may name controllers that are not in this broker's configuration.
    responses.addAll(queryAll(controllers().stream().filter(address -> !known.contains(address)),
        Math.max(0, deadlineMs - clock.millis())));
    return merge(responses);
  }

  /** Returns the addresses of the configured controllers and of those that were discovered since. */
  Set<Address> controllers() {
    Set<Address> all = new LinkedHashSet<>(bootstrap);
    members.all().forEach(member -> all.add(new Address(member.host(), member.port())));
    return all;
  }

  private List<QuorumStatusResponse> queryAll(Stream<Address> addresses, long waitMs) {
    List<CompletableFuture<Optional<QuorumStatusResponse>>> pending =
        addresses.map(address -> query(address, waitMs)).toList();
    return pending.stream().flatMap(response -> response.join().stream()).toList();
  }

  private CompletableFuture<Optional<QuorumStatusResponse>> query(Address address, long waitMs) {
    return Responses.within(waitMs, nodes.status(address)).thenApply(
        response -> response
            .filter(status -> status.clusterId() == null || clusterId.get().equals(status.clusterId())));
  }

  private QuorumView merge(List<QuorumStatusResponse> responses) {
    responses.stream().filter(status -> status.leaderId() >= 0)
        .forEach(status -> history.add(status.term(), status.leaderId()));
    Members current = members.updatedBy(responses);
    members = current;
    return QuorumView.of(current, responses, history.terms());
  }

  /**
   * Starts the queries that are due, and returns the state according to the latest responses without waiting. Returns
   * null until every controller has responded or failed once.
   */
  ClusterEvent.@Nullable QuorumChanged poll() {
    for (Address address : due()) {
      var _ = query(address, POLL_WAIT_MS).thenAccept(response -> onResponse(address, response));
    }
    synchronized (this) {
      return state;
    }
  }

  private synchronized List<Address> due() {
    long pauseMs = clock.millis() - polledMs;
    if (pauseMs < POLL_INTERVAL_MS) {
      return List.of();
    }
    if (pauseMs >= STALE_MS) {
      latest.clear();
      state = null;
    }
    polledMs += pauseMs;
    List<Address> due = controllers().stream().filter(address -> !inFlight.contains(address)).toList();
    inFlight.addAll(due);
    return due;
  }

  private synchronized void onResponse(Address address, Optional<QuorumStatusResponse> response) {
    inFlight.remove(address);
    latest.put(address, response);
    QuorumView view = merge(latest.values().stream().flatMap(Optional::stream).toList());
    Set<Address> controllers = controllers();
    latest.keySet().retainAll(controllers);
    if (latest.size() == controllers.size()) {
      state = view.event();
    }
  }
}
