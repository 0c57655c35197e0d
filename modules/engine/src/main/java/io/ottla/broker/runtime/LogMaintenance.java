package io.ottla.broker.runtime;

import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.maintenance.CleanerStats;
import io.ottla.broker.maintenance.LogCleaner;
import io.ottla.broker.maintenance.LogRetention;
import io.ottla.broker.maintenance.ProducerCleanup;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.partition.LogDir;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The threads that remove old data from each log directory: retention, compaction and producer expiry. Thread-safe. */
final class LogMaintenance implements AutoCloseable {
  private final List<LogRetention> retention;
  private final List<ProducerCleanup> producerCleanup;
  private final List<LogCleaner> cleaners;

  LogMaintenance(ReplicaManager.Parts parts, Supplier<Collection<LocalReplica>> hosted,
      Function<LogDir, List<LocalReplica>> hostedIn, Supplier<MetadataImage> image) {
    // The recovered metadata may lack a change to a longer retention or another cleanup policy.
    RetentionHolds holds = parts.holds().withEverythingWhile(() -> QuorumRecovery.inProgress(image.get()));
    List<LogDir> dirs = parts.dirs();
    this.retention =
        dirs.stream().map(dir -> new LogRetention(() -> hostedIn.apply(dir), parts.clock(), holds)).toList();
    ProducerBudget producers = parts.logDefaults().budget().producers();
    this.producerCleanup =
        dirs.stream().map(dir -> new ProducerCleanup(producers, hosted, () -> hostedIn.apply(dir))).toList();
    LogCleaner.Shared cleaning = new LogCleaner.Shared(parts.cleaner(), parts.cleanerMemory(), parts.memory(), holds);
    int cleanersPerDir = cleaning.threads();
    this.cleaners = dirs.stream()
        .flatMap(dir -> LogCleaner.of(() -> hostedIn.apply(dir), cleanersPerDir, parts.clock(), cleaning).stream())
        .toList();
  }

  void start() {
    retention.forEach(LogRetention::start);
    producerCleanup.forEach(ProducerCleanup::start);
    cleaners.forEach(LogCleaner::start);
  }

  /** Runs retention and compaction once on the calling thread, for tests. */
  void runOnce() {
    retention.forEach(LogRetention::retainAll);
    cleaners.forEach(LogCleaner::cleanDueLogs);
  }

  Map<String, Long> heldReplicas() {
    return Stream.concat(retention.stream().map(LogRetention::held), cleaners.stream().map(LogCleaner::held))
        .flatMap(Collection::stream).distinct()
        .collect(Collectors.groupingBy(LocalReplica::topic, Collectors.counting()));
  }

  CleanerStats cleanerStats() {
    return cleaners.stream().map(LogCleaner::stats).reduce(CleanerStats.NONE, CleanerStats::plus);
  }

  @Override
  public void close() {
    retention.forEach(LogRetention::close);
    producerCleanup.forEach(ProducerCleanup::close);
    cleaners.forEach(LogCleaner::close);
  }
}
