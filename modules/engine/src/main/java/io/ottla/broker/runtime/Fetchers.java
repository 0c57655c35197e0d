package io.ottla.broker.runtime;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.id.TopicIdPartition;

/** Manages one replica fetcher per leader, like Kafka's {@code ReplicaFetcherManager}. Thread-safe. */
final class Fetchers implements AutoCloseable {
  private final FetchServices services;
  private final Consumer<FetcherLoop> starter;
  private final SortedMap<Integer, FetcherLoop> loops = new ConcurrentSkipListMap<>();
  private final Map<TopicIdPartition, Integer> leaders = new HashMap<>();
  private boolean closed;

  /**
   * @param starter starts a new fetcher's thread; a simulation drives the fetcher itself instead
   */
  Fetchers(FetchServices services, Consumer<FetcherLoop> starter) {
    this.services = services;
    this.starter = starter;
  }

  BrokerThrottle throttle() {
    return services.throttle();
  }

  /** Returns the fetchers by the id of the leader that they fetch from. */
  synchronized SortedMap<Integer, FetcherLoop> loops() {
    return new TreeMap<>(loops);
  }

  /** Returns whether the leader responds on time. Takes no lock. */
  boolean isResponding(int leaderId) {
    FetcherLoop loop = loops.get(leaderId);
    return loop == null || loop.rounds().isResponding(); // a new follower's fetcher starts after its role
  }

  /** Starts fetching each replica from its leader. Replicas of one leader are added together to share a request. */
  synchronized void follow(Map<LocalReplica, Integer> leaderOf) {
    if (closed) {
      return;
    }
    SortedMap<Integer, List<LocalReplica>> byLeader = new TreeMap<>();
    leaderOf.forEach((replica, leaderId) -> {
      stopFollowing(replica.id());
      leaders.put(replica.id(), leaderId);
      byLeader.computeIfAbsent(leaderId, id -> new ArrayList<>()).add(replica);
    });
    byLeader.forEach((leaderId, replicas) -> loops.computeIfAbsent(leaderId, id -> {
      FetcherLoop loop = new FetcherLoop(id, services);
      starter.accept(loop);
      return loop;
    }).add(replicas));
  }

  /** Stops fetching a partition. The replica ignores any in-flight response, because its role has changed. */
  synchronized void stopFollowing(TopicIdPartition id) {
    Integer before = leaders.remove(id);
    FetcherLoop loop = before == null ? null : loops.get(before);
    if (loop != null) {
      loop.remove(id);
    }
  }

  @Override
  public void close() {
    Map<Integer, FetcherLoop> running;
    synchronized (this) {
      closed = true;
      running = new HashMap<>(loops);
      loops.clear();
    }
    running.values().forEach(FetcherLoop::close);
  }
}
