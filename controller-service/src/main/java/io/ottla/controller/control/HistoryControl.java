package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.LostHistory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import java.util.List;

/** The decisions about a broker that has committed metadata which the controllers lack. This class is stateless. */
public final class HistoryControl {
  private HistoryControl() {
  }

  /**
   * Returns whether a registering broker's stored metadata stems from this cluster. The cluster id is no proof: with a
   * configured id, a cluster that was bootstrapped again shares it with its predecessor, whose brokers must not stop
   * it.
   */
  public static boolean belongsTo(MetadataImage image, RegisterBrokerCommand command) {
    return QuorumRecovery.epoch(image) > 0 || command.topicIds().stream().anyMatch(id -> image.topic(id).isPresent())
        || image.brokers().values().stream().flatMap(broker -> broker.directoryIds().stream())
            .anyMatch(command.directoryIds()::contains);
  }

  /** Marks the log, and rejects the request that has reported the missing entry. */
  static Decision<Boolean> mark(MetadataImage image, int brokerId, EntryId missing) {
    List<MetadataRecord> records = List.of(LostHistory.recordOfMark(brokerId, missing));
    String problem = LostHistory.problem(image.withPending(records)).orElseThrow();
    return new Decision<>(records, new Decision.Rejected<>(ErrorCode.WOULD_LOSE_DATA, problem), image.index());
  }
}
