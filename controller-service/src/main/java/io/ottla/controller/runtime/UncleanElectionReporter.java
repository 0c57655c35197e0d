package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.TopicImage;
import io.ottla.controller.control.ClusterControl;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts every unclean leader election, whatever triggered it, because it may have lost committed records.
 * Only the active controller reports, so that each election is reported once and not again after a restart. Used only
 * on the Raft thread.
 */
final class UncleanElectionReporter {
  private static final Logger LOG = LoggerFactory.getLogger(UncleanElectionReporter.class);

  private final ClusterControl control;
  private final RuntimeObserver observer;

  UncleanElectionReporter(ClusterControl control, RuntimeObserver observer) {
    this.control = control;
    this.observer = observer;
  }

  /** Reports the unclean elections in an entry that has just been committed and applied. */
  void committed(long index, List<MetadataRecord> records) {
    if (!control.active()) {
      return;
    }
    for (MetadataRecord change : records) {
      if (change instanceof PartitionChange election && ClusterControl.isUncleanElection(election)) {
        observer.uncleanElection();
        LOG.error(
            "event=unclean_election topic={} partition={} leader={} index={} effect=\"committed records may be lost\"",
            control.committed().topic(election.topicId()).map(TopicImage::name).orElse(election.topicId().toString()),
            election.partition(), election.leader(), index);
      }
    }
  }
}
