package io.ottla.broker.admin;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains what a reassignment is waiting for. The status is a pure function of the metadata.
 *
 * @param blocked whether an operator must act
 * @param text the cause and the remedy
 */
record ReassignmentStatus(boolean blocked, String text) {

  static ReassignmentStatus of(MetadataImage image, TopicImage topic, PartitionState state) {
    if (!state.hasLeader()) {
      List<Integer> holders = state.isr().isEmpty() ? state.elr() : state.isr();
      return new ReassignmentStatus(true, holders.isEmpty()
          ? "The partition has no leader, and none of its replicas is known to have all committed records."
          : "The partition has no leader; start one of the brokers " + holders + ".");
    }
    List<Integer> missing = state.adding().stream().filter(id -> !state.isr().contains(id)).toList();
    List<Integer> inactive = missing.stream().filter(id -> !image.isActive(id)).toList();
    if (!inactive.isEmpty()) {
      return new ReassignmentStatus(true,
          "The target brokers " + inactive + " are not in service; start them, or reassign the partition to other "
              + "brokers.");
    }
    List<Integer> full = missing.stream().filter(id -> image.fullDirectories().holds(id, state)).toList();
    if (!full.isEmpty()) {
      return new ReassignmentStatus(true, "The disks of the target brokers " + full + " are full; free disk space, or "
          + "reassign the partition to other brokers.");
    }
    if (!missing.isEmpty()) {
      return new ReassignmentStatus(false, "Brokers " + missing + " are catching up.");
    }
    List<Integer> staying = state.isr().stream().filter(id -> !state.removing().contains(id)).toList();
    int needed = Math.min(image.configuredMinIsr(topic), state.target().size());
    return staying.size() < needed
        ? new ReassignmentStatus(true,
            "Of the target replicas, only " + staying + " are in sync, but min.insync.replicas requires "
                + needed + "; start the other brokers in " + state.target() + ".")
        : new ReassignmentStatus(false, "About to complete.");
  }

  /** Returns the status of a replica on a broker being decommissioned. Its reassignment may not have started yet. */
  static ReassignmentStatus ofLeaving(MetadataImage image, TopicImage topic, PartitionState state, int brokerId) {
    if (!state.target().contains(brokerId)) {
      return of(image, topic, state);
    }
    List<Integer> eligible = new ArrayList<>();
    for (BrokerRegistration broker : image.brokers().values()) {
      if (broker.active() && !image.isDecommissioning(broker.brokerId())) {
        eligible.add(broker.brokerId());
      }
    }
    long staying = state.target().stream().filter(id -> !image.isDecommissioning(id) && !eligible.contains(id)).count();
    return eligible.size() + staying < state.target().size()
        ? new ReassignmentStatus(true, "The partition has " + state.target().size() + " replicas, but only the "
            + "brokers " + eligible
            + " are in service; start or add a broker, or reassign the partition to fewer replicas.")
        : new ReassignmentStatus(false, "The reassignment is queued, or waits for disk space.");
  }
}
