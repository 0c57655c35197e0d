package io.ottla.sim.cluster;

import io.ottla.broker.partition.PushSink;
import io.ottla.broker.runtime.SteppedBroker;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import io.ottla.sim.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries the pushes and reports in their production encoding. The network delays, drops, duplicates and reorders them.
 * During the faults, old messages also arrive again at the worst time: a push when the follower's log ends at its
 * offset, and a report at any leader that has just got a fetch. A fifth of the runs has no pushes, as at level 5.
 * In a quarter, the window and the fetch responses hold only a few batches.
 */
final class Pushes {
  private static final int KEPT_MESSAGES = 32;
  private static final int SMALL_WINDOW_BYTES = 600;
  private static final int LARGE_WINDOW_BYTES = 32 << 20;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final boolean enabled;
  private final PushWindows windows;
  private final Map<List<Integer>, Link> links = new HashMap<>();
  /** The newest messages of each follower. */
  private final Map<Integer, Deque<Push>> oldPushes = new HashMap<>();
  private final Map<Integer, Deque<Report>> oldReports = new HashMap<>();
  private long reports;

  Pushes(SimCluster cluster, SeededRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.enabled = random.chance(0.8);
    this.windows = new PushWindows(random.split("window").chance(0.25) ? SMALL_WINDOW_BYTES : LARGE_WINDOW_BYTES);
  }

  int windowBytes() {
    return windows.bytes();
  }

  long reports() {
    return reports;
  }

  /** The connection from a leader to one fetcher. Most pushes arrive after the earlier ones, as with TCP. */
  private final class Link implements PushSink {
    private final SimBroker leader;
    private final SimBroker follower;
    private final NavigableMap<Long, Push> inFlight = new TreeMap<>();
    private long sent;

    Link(SimBroker leader, SimBroker follower) {
      this.leader = leader;
      this.follower = follower;
    }

    @Override
    public void send(Push push, Runnable done) {
      windows.onPush(follower.id(), push);
      long number = sent++;
      inFlight.put(number, push);
      keep(oldPushes, follower.id(), push);
      cluster.calls().network().send(leader.address(), follower.address(), () -> {
        SortedMap<Long, Push> earlier = inFlight.headMap(number);
        if (cluster.healed() || random.chance(0.9)) {
          List.copyOf(earlier.values()).forEach(one -> deliver(follower, one));
          earlier.clear();
        }
        if (inFlight.remove(number) != null || (!cluster.healed() && random.chance(0.2))) {
          deliver(follower, push);
        }
      });
      if (random.chance(0.8)) {
        done.run();
      } else {
        leader.soon(random.between(1, 20), done);
      }
    }
  }

  /** Returns the connection of a fetch, or null in a run without pushes. */
  @Nullable
  PushSink onFetchArrived(SimBroker leader, FetchRequest request) {
    if (!enabled) {
      return null;
    }
    windows.onFetch(leader.id(), request);
    Deque<Report> old = oldReports.get(request.brokerId());
    if (old != null && !cluster.healed() && !request.partitions().isEmpty() && random.chance(0.2)) {
      Report report = List.copyOf(old).get(random.nextInt(old.size()));
      leader.soon(random.between(0, 30), () -> deliver(leader, report));
    }
    List<Integer> ends = List.of(leader.id(), request.brokerId(), request.fetcher());
    if (random.chance(0.002)) {
      links.remove(ends);
    }
    return links.computeIfAbsent(ends, _ -> new Link(leader, cluster.broker(request.brokerId())));
  }

  void onFetchSent(SimBroker follower, FetchRequest request) {
    Deque<Push> old = oldPushes.get(follower.id());
    if (old != null && !cluster.healed() && !request.partitions().isEmpty() && random.chance(0.5)) {
      old.stream().filter(push -> fits(push, request)).findFirst()
          .ifPresent(push -> follower.soon(random.between(0, 10), () -> deliver(follower, push)));
    }
  }

  private static boolean fits(Push push, FetchRequest request) {
    return push.partitions().stream().anyMatch(part -> part.batches().hasRemaining() && request.partitions().stream()
        .anyMatch(at -> at.topicId().equals(part.topicId()) && at.partition() == part.partition()
            && at.fetchOffset() == part.offset()));
  }

  void report(SimBroker follower, int leaderId, Report report) {
    reports++;
    windows.onReport(leaderId, report);
    keep(oldReports, follower.id(), report);
    SimBroker leader = cluster.broker(leaderId);
    cluster.calls().network().send(follower.address(), leader.address(), () -> deliver(leader, report));
  }

  private static <T> void keep(Map<Integer, Deque<T>> messages, int follower, T message) {
    Deque<T> kept = messages.computeIfAbsent(follower, _ -> new ArrayDeque<>());
    kept.add(message);
    if (kept.size() > KEPT_MESSAGES) {
      kept.remove();
    }
  }

  private void deliver(SimBroker follower, Push push) {
    boolean fastDisk = random.chance(0.3);
    deliver(follower, replicas -> replicas.receive(Push.decode(bytes(push.encode())), fastDisk));
  }

  private static void deliver(SimBroker leader, Report report) {
    deliver(leader, replicas -> replicas.receive(Report.decode(bytes(report.encode()))));
  }

  @FunctionalInterface
  private interface Delivery {
    void to(SteppedBroker replicas) throws IOException;
  }

  private static void deliver(SimBroker broker, Delivery delivery) {
    broker.act(() -> {
      SteppedBroker replicas = broker.turns();
      try {
        if (replicas != null) {
          delivery.to(replicas);
        }
      } catch (IOException e) {
        throw new IllegalStateException("a message cannot be decoded", e);
      }
    });
  }

  private static byte[] bytes(ByteBuffer... body) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(body).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(body).forEach(part -> all.put(part.duplicate()));
    return all.array();
  }
}
