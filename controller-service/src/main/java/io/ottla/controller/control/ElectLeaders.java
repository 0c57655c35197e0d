package io.ottla.controller.control;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.PartitionChange;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.admin.ElectLeadersResponse.Elected;
import io.ottla.common.wire.admin.ElectLeadersResponse.Failure;
import io.ottla.controller.control.LeaderElection.ElectionResult;
import io.ottla.controller.control.LogSurvey.Comparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles one request for preferred or unclean leader elections. An unclean election chooses a replica if a partition
 * has no leader and no replica known to hold all committed records can lead. Because this may lose data, an unclean
 * request must specify a topic.
 */
final class ElectLeaders {
  /** The maximum number of failures listed in one response. */
  private static final int MAX_FAILURES = 1_000;

  private final MetadataImage image;
  private final BoundedEntry entry;
  private final RecoveryControl recovery;
  private final ElectLeadersRequest.Type type;
  private final @Nullable String topic;
  private final @Nullable Integer partition;
  private final boolean force;
  private final boolean validateOnly;
  private final LogSurvey survey;
  private final List<ElectLeadersResponse.Candidate> candidates = new ArrayList<>();
  private final List<Elected> elected = new ArrayList<>();
  private final List<Failure> failures = new ArrayList<>();

  /** @param survey the logs that unclean elections compare */
  ElectLeaders(MetadataImage image, BoundedEntry entry, RecoveryControl recovery, ElectLeadersRequest request,
      LogSurvey survey) {
    this.image = image;
    this.entry = entry;
    this.recovery = recovery;
    this.type = request.type();
    this.topic = request.topic();
    this.partition = request.partition();
    this.force = request.force();
    this.validateOnly = request.validateOnly();
    this.survey = survey;
  }

  Decision<ElectLeadersResponse> decide() {
    if (topic == null) {
      electInAllTopics();
    } else {
      TopicImage found = TopicControl.require(image, topic);
      if (partition == null) {
        electIn(found);
      } else {
        electOne(found, partition, found.partition(partition)
            .orElseThrow(
                () -> new OttlaException(ErrorCode.UNKNOWN_PARTITION, "Partition " + partition + " of topic '"
                    + topic + "' does not exist; it has " + found.partitions().size() + " partitions.")));
      }
    }
    boolean changes = !entry.records().isEmpty();
    return Decision.accept(entry.records(), new ElectLeadersResponse(List.copyOf(elected), List.copyOf(failures),
        entry.isFull(), image.index() + (changes ? 1 : 0), validateOnly ? List.copyOf(candidates) : null),
        image.index());
  }

  private void electInAllTopics() {
    if (type == ElectLeadersRequest.Type.UNCLEAN || partition != null) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, type == ElectLeadersRequest.Type.UNCLEAN
          ? "An unclean election may lose committed records: specify the topic."
          : "A request that specifies a partition must also specify the topic.");
    }
    for (TopicImage each : image.topics()) {
      if (entry.isFull()) {
        return;
      }
      boolean[] concerned = new boolean[1];
      each.shares().forEach((broker, share) -> concerned[0] |= share.preferredElsewhere() > 0);
      if (concerned[0]) {
        electIn(each);
      }
    }
  }

  private void electIn(TopicImage each) {
    for (int number = 0; number < each.partitions().size() && !entry.isFull(); number++) {
      electOne(each, number, each.partitions().get(number));
    }
  }

  private void electOne(TopicImage each, int number, PartitionState state) {
    if (type == ElectLeadersRequest.Type.PREFERRED) {
      electPreferred(each, number, state);
    } else if (!state.hasLeader()) {
      Comparison logs = survey.of(image, each, number);
      int leader = electOffline(each, number, state, logs);
      if (validateOnly) {
        candidates.addAll(logs.candidates(leader));
      }
    }
  }

  private void electPreferred(TopicImage each, int number, PartitionState state) {
    int preferred = state.preferredLeader();
    if (state.leader() == preferred) {
      return;
    }
    Optional<String> ineligibilityReason = ineligibilityReason(image, state, preferred);
    if (ineligibilityReason.isPresent()) {
      fail(each, number, ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, ineligibilityReason.get());
    } else {
      offer(each, number, preferred, false, new PartitionChange(each.id(), number, null, null, null, null, null, null,
          preferred, null, null));
    }
  }

  /** Returns the new leader, or {@link PartitionState#NO_LEADER} after a failure. */
  private int electOffline(TopicImage each, int number, PartitionState state, Comparison logs) {
    try {
      LostTiering.obstacle(image, each).ifPresent(unchecked -> {
        throw ErrorCode.LEADER_NOT_AVAILABLE.exception(unchecked);
      });
      ElectionResult result = state.awaitsReports() ? fromReports(each, number, state) : choose(each, state, logs);
      int leader = result.state().leader();
      if (result.unclean() && !force) {
        recovery.newerCopies().messages().stream().findFirst()
            .or(() -> logs.objection(leader)).ifPresent(copy -> {
              throw ErrorCode.WOULD_LOSE_DATA.exception(copy + " To elect a leader anyway, use the option `force`.");
            });
      }
      offer(each, number, leader, result.unclean(),
          PartitionChange.between(each.id(), number, state, result.state(), result.newLeadership()));
      return leader;
    } catch (OttlaException e) {
      fail(each, number, e.code(), e.getMessage());
      return PartitionState.NO_LEADER;
    }
  }

  private ElectionResult choose(TopicImage each, PartitionState state, Comparison logs) {
    ElectionRules rules = ElectionRules.of(image, each).allowingUnclean();
    ElectionResult any = LeaderElection.elect(state, rules);
    if (!any.state().hasLeader()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception(
          "None of the brokers " + state.replicas() + " that host the partition is in service; start one of them.");
    }
    if (!any.unclean()) {
      return any;
    }
    if (!logs.isCurrent()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE
          .exception("The partition or one of its brokers changed while the logs were compared; retry.");
    }
    return LeaderElection.elect(state, rules.only(logs.best().orElseThrow(() -> ErrorCode.LEADER_NOT_AVAILABLE
        .exception("None of the brokers " + state.replicas() + " is in service and has reported its log; retry."))));
  }

  private ElectionResult fromReports(TopicImage each, int number, PartitionState state) {
    return recovery.electUnclean(image, each, number).map(after -> new ElectionResult(after, true, true))
        .orElseThrow(() -> ErrorCode.LEADER_NOT_AVAILABLE.exception("None of the brokers " + state.replicas()
            + " is in service, or one that is in service has not reported its logs yet; start one, or retry."));
  }

  /**
   * Returns the unclean elections that the topics' settings allow, as many as fit into the entry. An election for which
   * a better log may become available is deferred until its deadline.
   */
  static List<MetadataRecord> automatic(MetadataImage image, BoundedEntry entry, LogSurvey survey,
      ElectionDeadlines deadlines, long nowMs) {
    for (TopicImage topic : LogSurvey.dueTopics(image)) {
      ElectionRules rules = ElectionRules.of(image, topic);
      for (int number = 0; number < topic.partitions().size() && !entry.isFull(); number++) {
        PartitionState state = topic.partitions().get(number);
        Comparison logs = survey.of(image, topic, number);
        boolean due = LeaderElection.awaitsSurvey(state, rules) && logs.isCurrent();
        Optional<Integer> best = due ? logs.best() : Optional.empty();
        if (best.isPresent() && (logs.objection(best.get()).isEmpty()
            || deadlines.hasPassed(new TopicIdPartition(topic.id(), number), nowMs))) {
          entry.offer(PartitionChange.between(topic.id(), number, state,
              LeaderElection.elect(state, rules.allowingUnclean().only(best.get())).state(), true));
        }
      }
    }
    return entry.records();
  }

  private void offer(TopicImage each, int number, int leader, boolean unclean, PartitionChange change) {
    if (validateOnly) {
      return;
    }
    entry.offer(change);
    if (!entry.isFull()) {
      elected.add(new Elected(each.name(), number, leader, unclean));
    }
  }

  private void fail(TopicImage each, int number, ErrorCode code, String message) {
    if (failures.size() < MAX_FAILURES) {
      failures.add(new Failure(each.name(), number, code, message));
    }
  }

  /** Returns an error message with a remedy if the preferred replica cannot be elected, or empty if it can. */
  private static Optional<String> ineligibilityReason(MetadataImage image, PartitionState state, int preferred) {
    Optional<BrokerRegistration> broker = image.broker(preferred);
    if (!broker.map(BrokerRegistration::active).orElse(false)) {
      return Optional.of("Broker " + preferred + ", the preferred leader, is not in service; start it, or reassign the "
          + "partition with another broker first.");
    }
    if (image.fullDirectories().holds(preferred, state)) {
      return Optional.of("Broker " + preferred + ", the preferred leader, has a full disk; free disk space and retry.");
    }
    if (image.isAvoided(preferred)) {
      return Optional.of("Broker " + preferred + ", the preferred leader, is degraded; retry when it has recovered.");
    }
    return state.isr().contains(preferred)
        ? Optional.empty()
        : Optional.of("Broker " + preferred + ", the preferred leader, is not in sync yet; retry when it has joined "
            + "the ISR.");
  }
}
