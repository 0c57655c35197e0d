package io.ottla.controller.control;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active controller's background tasks for reassignments: completing them, and starting new ones to drain brokers
 * that are being decommissioned or to add {@link MissingReplicas}. Each task scans the image only after activation, or
 * after an entry that could have created work for it. This class is not thread-safe.
 */
final class ReassignmentTasks {
  private static final Logger LOG = LoggerFactory.getLogger(ReassignmentTasks.class);

  private final int maxEntryRecords;
  /** The tasks whose last scan has found a copy that lacks disk space. */
  private final Set<String> awaitingSpace = new HashSet<>();
  private boolean completionsMayBeDue = true;
  private boolean drainMayBeDue = true;
  private boolean growthMayBeDue = true;
  private boolean replicasAreMissing;

  ReassignmentTasks(int maxEntryRecords) {
    this.maxEntryRecords = maxEntryRecords;
  }

  /** Schedules new scans if the appended entry may have created work. */
  void appended(MetadataDelta delta) {
    if (delta.isEmptyExceptRemote()) {
      return;
    }
    drainMayBeDue = true;
    growthMayBeDue |= replicasAreMissing
        || delta.changedConfigs().stream().filter(resource -> resource.type() == ConfigResource.Type.TOPIC)
            .flatMap(resource -> delta.image().topic(resource.name()).stream())
            .anyMatch(topic -> MissingReplicas.isShort(delta.image(), topic));
    completionsMayBeDue = completionsMayBeDue || !delta.changedBrokers().isEmpty()
        || delta.changedConfigs().stream().anyMatch(resource -> resource.type() != ConfigResource.Type.BROKER)
        || delta.changedPartitions().values().stream().anyMatch(PartitionState::reassigning);
  }

  /** Schedules new scans, because a replica may have waited for disk space. */
  void diskReported() {
    drainMayBeDue = true;
    growthMayBeDue |= replicasAreMissing;
  }

  /**
   * Returns the records that complete caught-up reassignments, as many as fit into one entry. Later calls scan again
   * until no such reassignment is left.
   */
  List<MetadataRecord> completions(MetadataImage image) {
    if (!completionsMayBeDue) {
      return List.of();
    }
    BoundedEntry entry = new BoundedEntry(maxEntryRecords);
    for (TopicImage topic : image.topics()) {
      if (topic.shares().reassigning() > 0) {
        complete(image, topic, entry);
      }
    }
    completionsMayBeDue = !entry.records().isEmpty();
    return entry.records();
  }

  private static void complete(MetadataImage image, TopicImage topic, BoundedEntry entry) {
    ElectionRules rules = ElectionRules.of(image, topic);
    for (int number = 0; number < topic.partitions().size() && !entry.isFull(); number++) {
      PartitionState state = topic.partitions().get(number);
      if (state.reassigning()) {
        int partition = number;
        new Reassignment(state, rules).completed().ifPresent(
            done -> entry.offer(MetadataRecord.PartitionChange.between(topic.id(), partition, state, done.state(),
                done.newLeadership())));
      }
    }
  }

  /** Returns the records of the next decommissioning step, if one is due. */
  List<MetadataRecord> drain(MetadataImage image, Supplier<DiskBudget> budget) {
    if (!drainMayBeDue) {
      return List.of();
    }
    DiskBudget space = budget.get();
    List<MetadataRecord> due = Decommissioning.next(image, new BoundedEntry(maxEntryRecords), space);
    logShortage("decommissioning", space);
    drainMayBeDue = !due.isEmpty();
    return due;
  }

  /** Returns the records of the next step that adds {@link MissingReplicas}, if one is due. */
  List<MetadataRecord> growth(MetadataImage image, Supplier<DiskBudget> budget) {
    if (!growthMayBeDue) {
      return List.of();
    }
    List<TopicImage> topics = MissingReplicas.topics(image);
    replicasAreMissing = !topics.isEmpty();
    DiskBudget space = budget.get();
    List<MetadataRecord> due = MissingReplicas.next(image, topics, new BoundedEntry(maxEntryRecords), space);
    logShortage("missing_replicas", space);
    growthMayBeDue = !due.isEmpty();
    return due;
  }

  /** Logs one warning when a task starts to wait for disk space. No request is in progress that could report it. */
  private void logShortage(String task, DiskBudget space) {
    space.firstShortage().ifPresentOrElse(reason -> {
      if (awaitingSpace.add(task)) {
        LOG.warn("event=copies_await_space task={} reason=\"{}\"", task, reason);
      }
    }, () -> awaitingSpace.remove(task));
  }
}
