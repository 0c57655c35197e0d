package io.ottla.broker.kafka.api.group;

import io.ottla.broker.group.AuthorizedKafkaGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.CommittedOffset;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/** Serves OffsetCommit, OffsetFetch and OffsetDelete. */
final class OffsetHandlers {
  /** The first version of OffsetCommit whose clients know the errors of the consumer protocol (KIP-848). */
  private static final int COMMIT_WITH_MEMBER_EPOCH = 9;
  private static final long PARTITION_BYTES = 200;

  private final GroupFacade groupFacade;
  private final GroupErrors errors;

  OffsetHandlers(GroupFacade groupFacade, GroupErrors errors) {
    this.groupFacade = groupFacade;
    this.errors = errors;
  }

  OffsetCommitResponse commit(KafkaCall call, OffsetCommitRequest request) {
    OffsetCommitRequestData data = request.data();
    List<OffsetCommit> offsets = new ArrayList<>();
    data.topics().forEach(topic -> topic.partitions()
        .forEach(one -> offsets.add(new OffsetCommit(new TopicPartition(topic.name(), one.partitionIndex()),
            new Position(one.committedOffset(), Math.max(-1, one.committedLeaderEpoch())),
            Objects.requireNonNullElse(one.committedMetadata(), "")))));
    Map<TopicPartition, ErrorCode> failed;
    try {
      failed = groupFacade.forKafkaClient(call.context()).commit(
          new Sender(data.groupId(), data.memberId(), data.groupInstanceId(), data.generationIdOrMemberEpoch()),
          call.session().connectionNumber(), offsets);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.STALE_CONNECTION) {
        throw e; // closes the connection
      }
      return new OffsetCommitResponse(OffsetCommitRequest.getErrorResponse(data, commitError(call, data.groupId(), e)));
    }
    OffsetCommitResponseData response = new OffsetCommitResponseData();
    data.topics().forEach(topic -> response.topics().add(new OffsetCommitResponseTopic().setName(topic.name())
        .setPartitions(topic.partitions().stream()
            .map(one -> new OffsetCommitResponsePartition().setPartitionIndex(one.partitionIndex())
                .setErrorCode(GroupErrors.ofItem(failed.get(new TopicPartition(topic.name(), one.partitionIndex())))))
            .toList())));
    return new OffsetCommitResponse(response);
  }

  private Errors commitError(KafkaCall call, String group, OttlaException failure) {
    Errors error = errors.of(group, failure);
    boolean isOld = call.version() < COMMIT_WITH_MEMBER_EPOCH;
    return switch (failure.code()) {
      case BUSY, RECORD_TOO_LARGE -> Errors.INVALID_COMMIT_OFFSET_SIZE;
      case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH -> isOld ? Errors.ILLEGAL_GENERATION : error;
      default -> error;
    };
  }

  OffsetFetchResponse fetch(KafkaCall call, OffsetFetchRequest request) {
    AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
    Set<String> seen = new HashSet<>(); // repeating a group must not multiply the size of the response
    List<OffsetFetchResponseGroup> results = new ArrayList<>();
    for (OffsetFetchRequestGroup group : request.groups()) {
      try {
        if (seen.add(group.groupId())) {
          results.add(fetch(call, groups, group, request.requireStable()));
        }
      } catch (OttlaException e) {
        results.add(OffsetFetchResponse.groupError(group, errors.of(group.groupId(), e), call.version()));
      }
    }
    return new OffsetFetchResponse.Builder(results).build(call.version());
  }

  private static OffsetFetchResponseGroup fetch(KafkaCall call, AuthorizedKafkaGroups groups,
      OffsetFetchRequestGroup group, boolean requireStable) {
    Set<TopicPartition> wanted = null;
    if (group.topics() != null) {
      call.memory()
          .add(PARTITION_BYTES * group.topics().stream().mapToLong(one -> one.partitionIndexes().size()).sum());
      wanted = group.topics().stream()
          .flatMap(topic -> topic.partitionIndexes().stream().map(number -> new TopicPartition(topic.name(), number)))
          .collect(Collectors.toCollection(LinkedHashSet::new));
    }
    AuthorizedKafkaGroups.Offsets offsets = groups.fetch(group.groupId(), wanted, requireStable);
    call.memory().addUpToAll(
        offsets.found().values().stream().mapToLong(one -> PARTITION_BYTES + 2L * one.metadata().length()).sum());
    Set<TopicPartition> unstable = offsets.unstable();
    if (wanted == null) {
      call.memory().addUpToAll(PARTITION_BYTES * unstable.size());
      wanted = new TreeSet<>(offsets.found().keySet());
      wanted.addAll(unstable);
    }
    Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
    for (TopicPartition partition : wanted) {
      OffsetFetchResponsePartitions result =
          new OffsetFetchResponsePartitions().setPartitionIndex(partition.partition())
              .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET);
      CommittedOffset offset = offsets.found().get(partition);
      if (offsets.denied().contains(partition.topic())) {
        result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
      } else if (unstable.contains(partition)) {
        result.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
      } else if (offset != null) {
        result.setCommittedOffset(offset.position().offset()).setCommittedLeaderEpoch(offset.position().leaderEpoch())
            .setMetadata(offset.metadata());
      }
      topics.computeIfAbsent(partition.topic(), name -> new OffsetFetchResponseTopics().setName(name)).partitions()
          .add(result);
    }
    return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(List.copyOf(topics.values()));
  }

  OffsetDeleteResponse delete(KafkaCall call, OffsetDeleteRequest request) {
    OffsetDeleteRequestData data = request.data();
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    try {
      call.memory().add(PARTITION_BYTES * data.topics().stream().mapToLong(one -> one.partitions().size()).sum());
      SortedSet<TopicPartition> partitions = new TreeSet<>();
      data.topics().forEach(topic -> topic.partitions()
          .forEach(one -> partitions.add(new TopicPartition(topic.name(), one.partitionIndex()))));
      Map<TopicPartition, ErrorCode> failed = groupFacade.forKafkaClient(call.context()).deleteOffsets(data.groupId(),
          partitions);
      for (TopicPartition partition : partitions) {
        if (response.topics().find(partition.topic()) == null) {
          response.topics().add(new OffsetDeleteResponseTopic().setName(partition.topic()));
        }
        response.topics().find(partition.topic()).partitions().add(new OffsetDeleteResponsePartition()
            .setPartitionIndex(partition.partition()).setErrorCode(GroupErrors.ofItem(failed.get(partition))));
      }
    } catch (OttlaException e) {
      response.setErrorCode(errors.of(data.groupId(), e).code());
    }
    return new OffsetDeleteResponse(response);
  }
}
