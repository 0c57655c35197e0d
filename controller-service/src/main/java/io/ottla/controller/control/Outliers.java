package io.ottla.controller.control;

import io.ottla.common.wire.broker.LatencyReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rule that finds a slow broker: a latency is above the threshold, and a multiple of the other brokers' median. A
 * broker's own report counts for its pauses and disks, and only its peers' reports count for its network.
 *
 * @param reports the current reports by broker id
 * @param minPeers how many peers must have measured the round trip to a broker
 */
record Outliers(Map<Integer, LatencyReport> reports, long thresholdMs, int factor, int minPeers) {
  private static final int MIN_PAUSED_PERCENT = 20;

  static Outliers forVerdict(Map<Integer, LatencyReport> reports, long thresholdMs) {
    return new Outliers(reports, thresholdMs, 10, 2);
  }

  /** Less evidence keeps a verdict, so that neither noise nor the crash of a peer ends it (hysteresis). */
  static Outliers forRecovery(Map<Integer, LatencyReport> reports, long thresholdMs) {
    return new Outliers(reports, thresholdMs, 5, 1);
  }

  /** Returns why a broker is an outlier. Pauses come first, because they also lengthen the other latencies. */
  Optional<String> reason(int brokerId) {
    LatencyReport own = reports.get(brokerId);
    List<LatencyReport> others =
        reports.entrySet().stream().filter(one -> one.getKey() != brokerId).map(Map.Entry::getValue).toList();
    return own == null || others.isEmpty() ? Optional.empty()
        : pauses(own, others).or(() -> flushes(own, others)).or(() -> network(brokerId, others));
  }

  private Optional<String> pauses(LatencyReport own, List<LatencyReport> others) {
    return exceededMedian(own.pauseMs(), others.stream().map(LatencyReport::pauseMs))
        .filter(_ -> own.pausedPercent() >= MIN_PAUSED_PERCENT)
        .map(usual -> "it pauses repeatedly for " + own.pauseMs() + " ms, and other brokers for " + usual + " ms");
  }

  private Optional<String> flushes(LatencyReport own, List<LatencyReport> others) {
    return exceededMedian(own.flushMs(), others.stream().map(LatencyReport::flushMs))
        .map(usual -> "flushes in " + own.directory() + " take "
            + (own.flushMs() < LatencyReport.TIMEOUT_MS ? "" : "at least ") + own.flushMs() + " ms, and " + usual
            + " ms on other brokers");
  }

  private Optional<String> network(int brokerId, List<LatencyReport> others) {
    List<Long> measured =
        others.stream().flatMap(one -> Stream.ofNullable(one.peerMs().get(brokerId))).sorted().toList();
    if (measured.size() < minPeers) {
      return Optional.empty();
    }
    long majorityMs = measured.get((measured.size() - 1) / 2);
    Stream<Long> otherLinks = others.stream().flatMap(one -> one.peerMs().entrySet().stream())
        .filter(link -> link.getKey() != brokerId && reports.containsKey(link.getKey())).map(Map.Entry::getValue);
    return exceededMedian(majorityMs, otherLinks).map(usual -> majorityMs < LatencyReport.TIMEOUT_MS
        ? "round trips to it take " + majorityMs + " ms, and " + usual + " ms between other brokers"
        : "other brokers get no response at its internal address");
  }

  /** Returns the upper median of the other values, if the value is an outlier. */
  private Optional<Long> exceededMedian(long valueMs, Stream<Long> others) {
    if (valueMs <= thresholdMs) {
      return Optional.empty();
    }
    List<Long> sorted = others.sorted().toList();
    return Optional.of(sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2)).filter(usual -> valueMs > factor * usual);
  }
}
