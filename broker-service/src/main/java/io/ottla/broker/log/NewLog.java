package io.ottla.broker.log;

import io.ottla.broker.log.port.NewPartition;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.PartitionMetadata;
import io.ottla.broker.log.port.RecoveryPoint;
import io.ottla.broker.log.producer.ProducerStates;
import io.ottla.broker.log.producer.ProducerTracker;
import io.ottla.broker.log.segment.LogView;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * An empty log that is to be made. Its directory begins with all that its first record needs, so that nothing more is
 * to be forced before that.
 *
 * @param leaderEpoch the epoch that starts with it, {@link #NO_EPOCH} when only its first record can tell
 */
public record NewLog(PartitionMetadata metadata, int leaderEpoch) {
  /** No epoch starts with the log. */
  public static final int NO_EPOCH = -1;

  private List<EpochEntry> epochs() {
    return leaderEpoch == NO_EPOCH ? List.of() : List.of(new EpochEntry(leaderEpoch, 0));
  }

  /** What its directory begins with. */
  NewPartition content() {
    return new NewPartition(metadata, List.of(SegmentNames.log(0)),
        leaderEpoch == NO_EPOCH ? Map.of() : Map.of(LeaderEpochCache.FILE, LeaderEpochCache.encode(epochs())));
  }

  /** Opens it in a directory that was made with that content. */
  PartitionLog open(PartitionDirectory directory, LogConfig config, RecoveryPoint recoveryPoint, Journal journal,
      FreeSpaceMargin margin) throws IOException {
    LogView view = new LogView(new Segment[] {Segment.first(directory)}, 0, 0, 0, 0);
    LeaderEpochCache epochs = new LeaderEpochCache(directory, epochs());
    return new PartitionLog(new LogSegments(directory, view, config, journal), epochs,
        new ProducerTracker(directory, epochs, ProducerStates.EMPTY, config.budget()), recoveryPoint,
        new CleanerPoint(directory, 0),
        margin);
  }
}
