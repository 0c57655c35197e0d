package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.BrokerConfigs;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DecommissionBrokerResponse;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UnregisterBrokerResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decommissions brokers: reassigns their replicas to other brokers in batches, and unregisters each broker once it is
 * fenced and hosts no replicas. This class is stateless and derives all work from the image, so a new active controller
 * resumes where the previous one stopped.
 */
final class Decommissioning {
  /** High enough to keep disks and network busy, but low enough that some reassignments finish soon. */
  static final int MAX_CONCURRENT_REASSIGNMENTS = 100;

  private Decommissioning() {
  }

  /** Starts or cancels the decommissioning of a broker. Reassignments in progress continue after a cancellation. */
  static Decision<DecommissionBrokerResponse> decide(MetadataImage image, DecommissionBrokerRequest request,
      DiskBudget budget) {
    int brokerId = request.brokerId();
    boolean cancel = request.cancel();
    require(image, brokerId);
    int replicas = replicasOf(image, brokerId);
    boolean decommissioning = image.isDecommissioning(brokerId);
    if (decommissioning != cancel) {
      return Decision.accept(List.of(), new DecommissionBrokerResponse(replicas, image.index()), image.index());
    }
    if (!cancel) {
      checkThatOthersCanTakeOver(image, brokerId);
      checkDiskSpace(image, brokerId, budget);
    }
    MetadataRecord change = record(brokerId, cancel);
    return Decision.accept(List.of(change), new DecommissionBrokerResponse(replicas, image.index() + 1), image.index());
  }

  /**
   * Checks that enough active brokers remain to host every partition of this broker and of the other brokers being
   * decommissioned, whose replicas could otherwise have moved to this broker. For a partition being reassigned, the
   * original replica count must also fit, in case the reassignment is cancelled.
   */
  private static void checkThatOthersCanTakeOver(MetadataImage image, int brokerId) {
    Set<Integer> leaving = leavingWith(image, brokerId);
    int others = (int) image.brokers().values().stream().filter(broker -> !leaving.contains(broker.brokerId()))
        .filter(BrokerRegistration::active).count();
    for (TopicImage topic : image.topics()) {
      if (leaving.stream().anyMatch(id -> topic.shares().of(id).replicas() > 0)) {
        int needed = topic.partitions().stream().filter(state -> leaving.stream().anyMatch(state::isReplica))
            .mapToInt(state -> Math.max(state.target().size(), state.original().size())).max().orElse(0);
        if (needed > others) {
          throw new OttlaException(ErrorCode.INVALID_REPLICATION_FACTOR, "Topic '" + topic.name()
              + "' has replication factor " + needed + ", but without brokers " + leaving + " only " + others
              + " brokers are in service to host it; start or add a broker"
              + (needed > 1 ? ", or reassign its partitions to fewer replicas." : "."));
        }
      }
    }
  }

  /** Places the replicas of all leaving brokers, and checks that no disk would exceed its limit. */
  private static void checkDiskSpace(MetadataImage image, int brokerId, DiskBudget budget) {
    Set<Integer> leaving = leavingWith(image, brokerId);
    Replacements placement = Replacements.forValidation(image.withPending(List.of(record(brokerId, false))), budget);
    for (TopicImage topic : image.topics()) {
      for (int number = 0; number < topic.partitions().size(); number++) {
        List<Integer> target = topic.partitions().get(number).target();
        if (target.stream().anyMatch(leaving::contains)) {
          var _ = placement.replace(topic, number, target, leaving);
        }
      }
    }
    budget.requireNoShortage(ErrorCode.INVALID_REPLICATION_FACTOR);
  }

  private static Set<Integer> leavingWith(MetadataImage image, int brokerId) {
    Set<Integer> leaving = new TreeSet<>(Set.of(brokerId));
    decommissioning(image).forEach(broker -> leaving.add(broker.brokerId()));
    return leaving;
  }

  private static MetadataRecord record(int brokerId, boolean cancel) {
    return new ConfigRecord(ConfigResource.broker(brokerId), BrokerConfigs.DECOMMISSION, cancel ? null : "true");
  }

  /** Unregisters a broker, which must be fenced and host no replicas. */
  static Decision<UnregisterBrokerResponse> decide(MetadataImage image, UnregisterBrokerRequest request) {
    int brokerId = request.brokerId();
    BrokerRegistration broker = require(image, brokerId);
    if (!broker.fenced()) {
      throw new OttlaException(ErrorCode.BROKER_IN_USE,
          "Broker " + brokerId + " is in service; decommission it, then stop it.");
    }
    int replicas = replicasOf(image, brokerId);
    if (replicas > 0) {
      throw new OttlaException(ErrorCode.BROKER_IN_USE, "Broker " + brokerId + " is still assigned " + replicas
          + " replicas; decommission it, which reassigns them to other brokers and then unregisters it.");
    }
    return Decision.accept(unregister(image, broker), new UnregisterBrokerResponse(image.index() + 1), image.index());
  }

  private static BrokerRegistration require(MetadataImage image, int brokerId) {
    return image.broker(brokerId).orElseThrow(() -> new OttlaException(ErrorCode.UNKNOWN_BROKER,
        "Broker " + brokerId + " is not registered; the registered brokers are " + image.brokers().keySet() + "."));
  }

  private static int replicasOf(MetadataImage image, int brokerId) {
    return image.topics().stream().mapToInt(topic -> topic.shares().of(brokerId).replicas()).sum();
  }

  /** Returns the records that delete a broker's settings and registration. */
  private static List<MetadataRecord> unregister(MetadataImage image, BrokerRegistration broker) {
    List<MetadataRecord> records = new ArrayList<>();
    image.configs(ConfigResource.broker(broker.brokerId())).keySet()
        .forEach(key -> records.add(new ConfigRecord(ConfigResource.broker(broker.brokerId()), key, null)));
    records.addAll(image.fullDirectories().recordsOf(broker.brokerId(), Map.of()));
    records.add(new UnregisterBroker(broker.brokerId(), broker.brokerEpoch()));
    return records;
  }

  private static List<BrokerRegistration> decommissioning(MetadataImage image) {
    return image.brokers().values().stream().filter(broker -> image.isDecommissioning(broker.brokerId())).toList();
  }

  /** Returns the records of the next decommissioning step, which unregisters one broker or starts reassignments. */
  static List<MetadataRecord> next(MetadataImage image, BoundedEntry entry, DiskBudget budget) {
    List<BrokerRegistration> decommissioning = decommissioning(image);
    if (decommissioning.isEmpty()) {
      return List.of();
    }
    Optional<BrokerRegistration> empty = decommissioning.stream()
        .filter(broker -> broker.fenced() && replicasOf(image, broker.brokerId()) == 0).findFirst();
    if (empty.isPresent()) {
      return unregister(image, empty.get());
    }
    startReassignment(image, new TreeSet<>(decommissioning.stream().map(BrokerRegistration::brokerId).toList()), entry,
        budget);
    return entry.records();
  }

  /** Returns how many more reassignments the controller may start on its own. */
  static int availableSlots(MetadataImage image) {
    return MAX_CONCURRENT_REASSIGNMENTS - image.topics().stream().mapToInt(topic -> topic.shares().reassigning()).sum();
  }

  /**
   * A reassignment in progress gets its new target without a slot. Otherwise, the reassignments to a failed broker
   * could hold all slots, and that broker could not be decommissioned.
   */
  private static void startReassignment(MetadataImage image, Set<Integer> leaving, BoundedEntry entry,
      DiskBudget budget) {
    int availableSlots = availableSlots(image);
    Replacements replacements = Replacements.withinBudget(image, budget);
    for (TopicImage topic : image.topics()) {
      boolean concerned = leaving.stream().anyMatch(id -> topic.shares().of(id).replicas() > 0)
          && (entry.records().size() < availableSlots || topic.shares().reassigning() > 0);
      for (int number = 0; concerned && number < topic.partitions().size() && !entry.isFull(); number++) {
        if (entry.records().size() < availableSlots || topic.partitions().get(number).reassigning()) {
          startReassignment(image, topic, number, leaving, replacements).ifPresent(entry::offer);
        }
      }
    }
  }

  /** Returns the change that starts a partition's reassignment, or empty if none is needed or currently possible. */
  private static Optional<PartitionChange> startReassignment(MetadataImage image, TopicImage topic, int number,
      Set<Integer> leaving, Replacements replacements) {
    PartitionState state = topic.partitions().get(number);
    return state.target().stream().noneMatch(leaving::contains)
        ? Optional.empty()
        : replacements.replace(topic, number, state.target(), leaving)
            .flatMap(target -> ReassignPartitions.start(image, topic, number, state, target));
  }
}
