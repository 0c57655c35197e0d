package io.ottla.sim.cluster;

import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import io.ottla.sim.InvariantViolation;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Checks that a leader pushes records only while the window has space (P52). It counts the records of one partition
 * for which the follower has sent no report, which are at most those that the leader has to count.
 */
final class PushWindows {
  private final int bytes;
  private final Map<Route, Unreported> unreported = new HashMap<>();
  /** A report also confirms the pushes that a duplicate of its fetch starts again. */
  private final Map<Fetch, Long> reported = new HashMap<>();

  private record Route(int leader, int follower, UUID topicId, int partition) {}

  private record Fetch(Route route, long seq) {}

  private record Unreported(long fetchSeq, NavigableMap<Long, Integer> bytesByOffset) {}

  PushWindows(int bytes) {
    this.bytes = bytes;
  }

  int bytes() {
    return bytes;
  }

  void onFetch(int leader, FetchRequest request) {
    request.partitions()
        .forEach(part -> unreported.remove(new Route(leader, request.brokerId(), part.topicId(), part.partition())));
  }

  void onPush(int follower, Push push) {
    for (Push.Partition part : push.partitions()) {
      Route route = new Route(push.leaderId(), follower, part.topicId(), part.partition());
      NavigableMap<Long, Integer> sent = unreported.compute(route,
          (_, known) -> known != null && known.fetchSeq() == part.fetchSeq() ? known
              : new Unreported(part.fetchSeq(), new TreeMap<>()))
          .bytesByOffset();
      sent.headMap(reported.getOrDefault(new Fetch(route, part.fetchSeq()), 0L)).clear();
      int total = sent.values().stream().mapToInt(Integer::intValue).sum();
      if (total >= bytes) {
        throw new InvariantViolation("P52", "broker " + push.leaderId() + " pushes to broker " + follower
            + ", which has not confirmed " + total + " bytes in a window of " + bytes);
      }
      sent.put(part.offset(), part.batches().remaining());
    }
  }

  void onReport(int leader, Report report) {
    for (Report.Partition part : report.partitions()) {
      Route route = new Route(leader, report.brokerId(), part.topicId(), part.partition());
      reported.merge(new Fetch(route, part.fetchSeq()), part.durableOffset(), Math::max);
    }
  }
}
