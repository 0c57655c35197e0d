package io.ottla.broker.log;

import io.ottla.broker.log.LogStore.StartReport;
import io.ottla.broker.log.port.LogDirectory;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.id.TopicIdPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The startup sequence of a {@link LogStore}: replays the journal, recovers every log, and removes the journal. */
final class LogStoreStartup {
  private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);

  /** Recovers one log and adds it to the store, as an open log or as a corrupt one. */
  interface Opener {
    RecoveryReport open(PartitionDirectory partition, LogRecovery.OnCorruption onCorruption,
        UnflushedTailPolicy policy, boolean cleanShutdown) throws IOException;
  }

  private final LogDirectory directory;
  private final RecoveryPoints recoveryPoints;
  /** The store's thread-safe map of the logs that stay closed. */
  private final Map<TopicIdPartition, PartitionDirectory> corrupt;
  private final Opener opener;
  /** The reason to treat every log as corrupt, or null. */
  private final @Nullable String unreliableReason;

  LogStoreStartup(LogDirectory directory, RecoveryPoints recoveryPoints,
      Map<TopicIdPartition, PartitionDirectory> corrupt, Opener opener, @Nullable String unreliableReason) {
    this.directory = directory;
    this.recoveryPoints = recoveryPoints;
    this.corrupt = corrupt;
    this.opener = opener;
    this.unreliableReason = unreliableReason;
  }

  StartReport run(UnflushedTailPolicy tailPolicy, int threads, LogBudget budget) throws IOException {
    if (CleanShutdownMarker.exists(directory)) {
      // Journal files next to a clean-shutdown marker are stale: an older version without a journal has run since
      // they were written.
      Journal.remove(directory);
    }
    OptionalLong cleanEpoch = CleanShutdownMarker.take(directory);
    LogDirectory.Scan scan = directory.scan();
    for (String name : scan.setAside()) {
      LOG.error("directory={} was moved aside: it has no valid metadata that identifies its partition", name);
    }
    JournalReplay.Outcome replay =
        JournalReplay.run(directory, scan.partitions(), recoveryPoints, unreliableReason != null);
    recordCorruptions(replay.corruptions()); // before recovery rewrites the segments that are the evidence
    List<RecoveryReport> reports = recover(scan.partitions(), tailPolicy, threads, budget, cleanEpoch.isPresent());
    List<String> shortLogs = replay.shortLogs(reports);
    recordCorruptions(shortLogs);
    replay.flushUnopened(directory, corrupt.values());
    // Use new journal files, because pages that a failed fsync left unwritten in the old files are never written.
    Journal.remove(directory);
    return new StartReport(cleanEpoch, reports, scan.setAside(),
        Stream.concat(replay.corruptions().stream(), shortLogs.stream()).toList());
  }

  /**
   * Recovers the logs concurrently. The temporary copies of their tails can fill the disk together, so a log that finds
   * no space is recovered again afterwards, alone.
   */
  private List<RecoveryReport> recover(List<PartitionDirectory> partitions, UnflushedTailPolicy tailPolicy, int threads,
      LogBudget budget, boolean cleanShutdown) throws IOException {
    RecoveryProgress progress = new RecoveryProgress(directory.directoryId(), partitions.size(), budget);
    Map<TopicIdPartition, RecoveryReport> reports = new ConcurrentSkipListMap<>();
    Consumer<RecoveryReport> done = report -> {
      reports.put(report.id(), report);
      progress.add(report);
    };
    UnflushedTailPolicy first = tailPolicy == UnflushedTailPolicy.COPY ? UnflushedTailPolicy.COPY_OR_FAIL : tailPolicy;
    directory.concurrently(partitions, threads, partition -> {
      try {
        done.accept(recover(partition, first, cleanShutdown));
      } catch (StorageFullException e) {
        LOG.debug("partition={} will be recovered alone: {}", partition.metadata().id(), e.getMessage());
      } catch (IOException e) {
        throw new LogFailedException("cannot open the logs", e);
      }
    });
    for (PartitionDirectory partition : partitions) {
      if (!reports.containsKey(partition.metadata().id())) {
        done.accept(recover(partition, tailPolicy, false));
      }
    }
    return List.copyOf(reports.values());
  }

  private RecoveryReport recover(PartitionDirectory partition, UnflushedTailPolicy policy, boolean cleanShutdown)
      throws IOException {
    String corruption = unreliableReason == null ? CorruptionMarker.read(partition) : unreliableReason;
    return corruption == null ? opener.open(partition, LogRecovery.OnCorruption.LEAVE, policy, cleanShutdown)
        : leaveClosed(partition, corruption);
  }

  /**
   * Logs the journal corruptions and, if there are any, deletes the registration file before the corrupt journal is
   * removed. Every startup then reports possible data loss until the controllers have accepted a registration.
   */
  private void recordCorruptions(List<String> corruptions) throws IOException {
    for (String corruption : corruptions) {
      LOG.error("event=alarm kind=JOURNAL_CORRUPT directoryId={} reason=\"{}\" action=\"acknowledged records may be"
          + " missing, so this broker leaves every ISR and catches up from the leaders; check the disk\"",
          directory.directoryId(), corruption);
    }
    if (!corruptions.isEmpty()) {
      directory.deleteCheckpoint(LogStore.REGISTRATION_FILE);
    }
  }

  private RecoveryReport leaveClosed(PartitionDirectory partition, String corruption) {
    TopicIdPartition id = partition.metadata().id();
    corrupt.put(id, partition);
    LOG.error("partition={} topic={} was not opened: {}", id, partition.metadata().topicName(), corruption);
    return new RecoveryReport(id, recoveryPoints.get(id), -1, 0, 0, 0, corruption);
  }
}
