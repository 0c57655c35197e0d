package io.ottla.benchmarks.disks;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Rate;
import io.ottla.benchmarks.cluster.Topic;
import io.ottla.benchmarks.harness.Lab;
import io.ottla.benchmarks.harness.Side;
import io.ottla.benchmarks.harness.Trial;
import io.ottla.benchmarks.load.PreparedLoad;
import io.ottla.benchmarks.load.TailConsumer;
import io.ottla.benchmarks.report.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/** The sustained rate of twelve producers, and the flushes that it takes, for several flush delays. */
public final class ManyProducers {
  private static final long RESERVED_BYTES = 15_000_000_000L;
  private static final double WARMUP_STEP_SECONDS = 15;

  private final Lab lab;
  private final List<Side> sides;
  private final int partitions;
  private final int batchBytes;
  private Map<String, String> topicSettings = Map.of();
  private boolean consumes;
  private double peakBytesPerSecond;

  private record Result(double megabytesPerSecond, double longestMs, double flushesPerSecond, double brokerCores,
      Map<Errors, Long> errors) {
    long retries() {
      return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT,
          "%.1f MB/s, longest request %.0f ms, %.0f flushes/s per broker, brokers use %.2f cores, retried batches %s",
          megabytesPerSecond, longestMs, flushesPerSecond, brokerCores, errors);
    }
  }

  ManyProducers(Lab lab, List<Side> sides, int partitions, int batchBytes) {
    this.lab = lab;
    this.sides = sides;
    this.partitions = lab.options().size(partitions);
    this.batchBytes = batchBytes;
  }

  public static Table plaintext(Lab lab, int partitions, int batchBytes) throws Exception {
    return new ManyProducers(lab, lab.sides(false), partitions, batchBytes).saturate("", 0, 3, 10);
  }

  public static Table tls(Lab lab) throws Exception {
    return new ManyProducers(lab, lab.sides(true), 96, 100_000).saturate(" with TLS", 3);
  }

  /** Compares at equal durability. The setting changes nothing in Ottla, which flushes every write by default. */
  public static Table durable(Lab lab) throws Exception {
    ManyProducers producers = new ManyProducers(lab, lab.sides(false), 12, 100_000);
    producers.topicSettings = Map.of("flush.messages", "1");
    return producers.saturate(" with flush.messages=1", 0, 3, 10);
  }

  /** A run ends when a consumer has received its last record, so the rate holds for producers and consumer. */
  public static Table withConsumer(Lab lab) throws Exception {
    ManyProducers producers = new ManyProducers(lab, lab.sides(false), 96, 100_000);
    producers.consumes = true;
    return producers.saturate(" and a consumer", 0, 3);
  }

  /** Counts the flushes for one small record per second and partition. */
  public static Table trickle(Lab lab) throws Exception {
    return new ManyProducers(lab, lab.sides(false), 1_000, 100).countFlushes();
  }

  private Table countFlushes() throws Exception {
    SideTable table = new SideTable(sides, "Longest request (ms)");
    String title = String.format(Locale.ROOT, "100 B/s to each of %,d partitions", partitions);
    measure(title, lab.options().flushDelays(0), 1).forEach((label, results) -> table.add(
        label + " (flushes/s per broker)", results, SideTable.Better.NEITHER, Result::flushesPerSecond,
        List.of(Result::longestMs)));
    return table.table();
  }

  private Table saturate(String variant, Integer... usualDelays) throws Exception {
    SideTable table = new SideTable(sides, "Longest request (ms)", "Flushes/s per broker", "Retried batches");
    String title = String.format(Locale.ROOT, "12 producers%s, %,d partitions", variant, partitions);
    measure(title, lab.options().flushDelays(usualDelays), 0).forEach((label, results) -> table.add(label + " (MB/s)",
        results, SideTable.Better.HIGHER, Result::megabytesPerSecond,
        List.of(Result::longestMs, Result::flushesPerSecond, Result::retries)));
    return table.table();
  }

  /** Returns the results of the sides by the label of each delay. Every round includes all delays. */
  private Map<String, List<List<Result>>> measure(String title, List<Integer> delays, double period) throws Exception {
    warmUp();
    List<Trial<Result>> trials = new ArrayList<>();
    List<String> names = new ArrayList<>();
    for (int delay : delays) {
      for (Side side : sides) {
        trials.add(_ -> run(side, delay, lab.options().sustainedSeconds(), period));
        names.add(side.cluster().name() + " +" + delay + " ms");
      }
    }
    List<List<Result>> results = lab.alternate(title + ", sides " + names, 0, trials).sides();
    Map<String, List<List<Result>>> rows = new LinkedHashMap<>();
    for (int i = 0; i < delays.size(); i++) {
      rows.put(title + ", flush +" + delays.get(i) + " ms", results.subList(i * sides.size(), (i + 1) * sides.size()));
    }
    return rows;
  }

  /** A new cluster runs for twice {@code --warmup}, and a warm cluster for a quarter of it. */
  void warmUp() throws Exception {
    double warmup = lab.options().warmup();
    for (Side side : sides) {
      double seconds = Math.max(warmup / 4, 2 * warmup - side.loadSeconds());
      for (double left = seconds; left > 0; left -= WARMUP_STEP_SECONDS) {
        Result result = run(side, 0, Math.min(left, WARMUP_STEP_SECONDS), 0);
        System.err.println("  warm-up of " + side.cluster().name() + ": " + result);
      }
    }
  }

  private Result run(Side side, int delayMs, double seconds, double period) throws Exception {
    freeDiskSpace(side, (long) (peakBytesPerSecond * seconds * side.cluster().replicas()));
    Topic topic = side.topic(partitions, topicSettings);
    if (side.storedBytes() == 0) {
      lab.settle(10); // The topic is new, and the brokers may still be deleting its predecessor.
    }
    try (PreparedLoad load = PreparedLoad.of(topic, batchBytes);
        TailConsumer consumer = consumes ? new TailConsumer(topic) : null) {
      double flushesBefore = side.flushesPerBroker();
      Rate rate = side.flushes().delayed(delayMs, () -> Rate.of(side.cluster(), () -> {
        if (consumer == null) {
          load.run(seconds, period);
        } else {
          consumer.follow(() -> load.run(seconds, period), load::bytes);
        }
        return load.bytes();
      }));
      double flushes = side.flushesPerBroker() - flushesBefore;
      load.verify(topic);
      side.produced(rate.count(), seconds);
      peakBytesPerSecond = Math.max(peakBytesPerSecond, rate.perSecond());
      return new Result(rate.perSecond() / 1e6, load.takeLongestMs(), flushes * 1e9 / rate.nanos(),
          (double) rate.cpuNanos() / rate.nanos(), load.errors());
    }
  }

  /** Deletes topics, the largest first, until the next run leaves the reserve free. */
  private void freeDiskSpace(Side next, long needed) throws Exception {
    for (Side side : sides.stream().sorted(Comparator.comparingLong(Side::storedBytes).reversed()).toList()) {
      if (side.freeBytes() < needed + RESERVED_BYTES) {
        side.deleteTopic();
        lab.settle(10);
      }
    }
    if (next.freeBytes() < needed + RESERVED_BYTES / 3) {
      throw new BenchmarkFailure("A run needs " + (needed + RESERVED_BYTES / 3) / 1_000_000 + " MB, but only "
          + next.freeBytes() / 1_000_000 + " MB are free. Lower --sustained-seconds, or use another --data-dir.");
    }
  }
}
