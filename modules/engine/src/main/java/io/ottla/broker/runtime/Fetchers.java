package io.ottla.broker.runtime;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Assigns the followers to replica fetchers, like Kafka's {@code ReplicaFetcherManager}. Replicas outside the ISR have
 * separate fetchers, so that producers do not wait for their backlog. Thread-safe.
 */
final class Fetchers implements AutoCloseable {
  /** Each fetcher can receive a whole batch whatever its size limit is, so a small heap allows few of them. */
  private static final long HEAP_BYTES_PER_FETCHER = 256L << 20;

  private final FetchServices services;
  private final Consumer<FetcherLoop> starter;
  private final SortedMap<FetcherId, FetcherLoop> loops = new TreeMap<>();
  private final Map<Integer, FetchHealth> healthByLeader = new ConcurrentHashMap<>();
  private final Map<TopicIdPartition, FetcherId> assigned = new HashMap<>();
  private boolean closed;

  /** @param starter starts a new fetcher's thread; a simulation drives the fetcher itself instead */
  Fetchers(FetchServices services, Consumer<FetcherLoop> starter) {
    this.services = services;
    this.starter = starter;
  }

  /** Returns the effective value of {@code num.replica.fetchers}. */
  static int count(int configured, int cpus, long heapBytes) {
    return configured > 0 ? configured : Math.clamp(Math.min(cpus / 4, heapBytes / HEAP_BYTES_PER_FETCHER), 1, 8);
  }

  FetchServices services() {
    return services;
  }

  BrokerThrottle throttle() {
    return services.throttle();
  }

  synchronized SortedMap<FetcherId, FetcherLoop> loops() {
    return new TreeMap<>(loops);
  }

  /** Returns whether the leader responds on time. Takes no lock. */
  boolean isResponding(int leaderId) {
    FetchHealth health = healthByLeader.get(leaderId);
    return health == null || health.isResponding(); // a new follower's fetcher starts after its role
  }

  /** Starts fetching each replica from its leader. Replicas of one fetcher are added together to share a request. */
  synchronized void follow(Map<LocalReplica, Integer> leaderOf) {
    if (closed) {
      return;
    }
    SortedMap<FetcherId, List<LocalReplica>> byFetcher = new TreeMap<>();
    leaderOf.forEach((replica, leaderId) -> {
      FetcherId next = fetcherOf(replica, leaderId);
      FetcherId before = assigned.get(replica.id());
      stopFollowing(replica.id());
      if (before != null && before.peer() == next.peer() && !before.equals(next)) {
        Objects.requireNonNull(loops.get(before)).endSession();
      }
      assigned.put(replica.id(), next);
      byFetcher.computeIfAbsent(next, _ -> new ArrayList<>()).add(replica);
    });
    byFetcher.forEach((id, replicas) -> loops.computeIfAbsent(id, this::start).add(replicas));
  }

  /** Returns whether a follower must be passed to {@link #follow} again, because the ISR has changed. */
  synchronized boolean needsOtherFetcher(LocalReplica replica) {
    FetcherId current = assigned.get(replica.id());
    return current != null && !current.equals(fetcherOf(replica, current.peer()));
  }

  private FetcherId fetcherOf(LocalReplica replica, int leaderId) {
    return FetcherId.of(leaderId, replica.id(), replica.isInIsr(), services.settings().fetchers());
  }

  private FetcherLoop start(FetcherId id) {
    FetchHealth health = healthByLeader.computeIfAbsent(id.peer(), _ -> new FetchHealth());
    FetcherLoop loop = new FetcherLoop(id, services, health, healthByLeader::size);
    if (!id.catchesUp()) {
      health.watch(loop.rounds());
    }
    starter.accept(loop);
    return loop;
  }

  /** Sends a partition's position again, because its replica has rejected a push. */
  synchronized void fetchAgain(TopicIdPartition id) {
    FetcherId fetcher = assigned.get(id);
    FetcherLoop loop = fetcher == null ? null : loops.get(fetcher);
    if (loop != null) {
      loop.fetchAgain(id);
    }
  }

  /** Stops fetching a partition. The fetcher ignores the partition in any in-flight response. */
  synchronized void stopFollowing(TopicIdPartition id) {
    FetcherId before = assigned.remove(id);
    FetcherLoop loop = before == null ? null : loops.get(before);
    if (loop != null) {
      loop.remove(id);
    }
  }

  @Override
  public void close() {
    Map<FetcherId, FetcherLoop> running;
    synchronized (this) {
      closed = true;
      running = new HashMap<>(loops);
      loops.clear();
    }
    running.values().forEach(FetcherLoop::close);
  }
}
