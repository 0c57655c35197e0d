package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.guard.GuardTracker;
import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Describes an empty log to be created. Its directory is created with all files that the first append needs, so that no
 * further flush is required before that append.
 *
 * @param leaderEpoch the leader epoch that starts at offset 0, or {@link #NO_EPOCH} if the first record determines it
 */
public record NewLog(PartitionMetadata metadata, int leaderEpoch) {
  public static final int NO_EPOCH = -1;

  private List<EpochEntry> epochs() {
    return leaderEpoch == NO_EPOCH ? List.of() : List.of(new EpochEntry(leaderEpoch, 0));
  }

  NewPartition content() {
    return new NewPartition(metadata, List.of(SegmentNames.log(0)),
        leaderEpoch == NO_EPOCH ? Map.of() : Map.of(LeaderEpochCache.FILE, LeaderEpochCache.encode(epochs())));
  }

  /** Opens the log in a directory that was created with {@link #content}. */
  PartitionLog open(PartitionDirectory directory, LogConfig config, RecoveryPoint recoveryPoint, Journal journal,
      FreeSpaceMargin margin) throws IOException {
    LogView view = new LogView(new Segment[] {Segment.first(directory)}, 0, 0, 0, 0);
    LeaderEpochCache epochs = new LeaderEpochCache(directory, epochs());
    return new PartitionLog(new LogSegments(directory, view, config, journal), epochs,
        new ProducerTracker(directory, epochs, config.budget().producers()),
        new GuardTracker(directory, epochs, config.budget().guards()), recoveryPoint,
        new CleanerPoint(directory),
        margin);
  }
}
