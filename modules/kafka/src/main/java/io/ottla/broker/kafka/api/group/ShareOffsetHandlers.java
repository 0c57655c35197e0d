package io.ottla.broker.kafka.api.group;

import io.ottla.broker.group.AuthorizedShareGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.ShareOffsets;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.AclOperation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsResponse;

/**
 * Serves DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. A temporary failure fails the
 * whole group, because clients do not retry the errors of single topics.
 */
final class ShareOffsetHandlers {
  private static final long ENTRY_BYTES = 200;
  private static final int UNKNOWN = -1;

  private final GroupFacade groupFacade;
  private final QueueAdmins queues;
  private final GroupErrors errors;

  ShareOffsetHandlers(GroupFacade groupFacade, QueueAdmins queues, GroupErrors errors) {
    this.groupFacade = groupFacade;
    this.queues = queues;
    this.errors = errors;
  }

  private ShareOffsets offsets(KafkaCall call) {
    return queues.forClient(call.context()).shareOffsets();
  }

  DescribeShareGroupOffsetsResponse describe(KafkaCall call, DescribeShareGroupOffsetsRequest request) {
    AuthorizedShareGroups groups = groupFacade.forShareClient(call.context());
    ShareOffsets offsets = offsets(call);
    DescribeShareGroupOffsetsResponseData response = new DescribeShareGroupOffsetsResponseData();
    Set<String> seen = new HashSet<>();
    for (DescribeShareGroupOffsetsRequestGroup group : request.data().groups()) {
      String id = group.groupId();
      if (!seen.add(id)) {
        continue; // a repeated id must not multiply the work
      }
      DescribeShareGroupOffsetsResponseGroup result = new DescribeShareGroupOffsetsResponseGroup().setGroupId(id);
      try {
        groups.requireDescribable(id);
        result.setTopics(wanted(call, offsets, group).entrySet().stream()
            .map(one -> describe(groups, offsets, id, one.getKey(), one.getValue())).toList());
      } catch (OttlaException e) {
        result.setErrorCode(errors.of(id, e).code()).setErrorMessage(GroupAdminHandlers.message(e));
      }
      response.groups().add(result);
    }
    return new DescribeShareGroupOffsetsResponse(response);
  }

  /** Returns the requested partitions by topic. Without a list, they are those of the group's visible topics. */
  private static Map<String, SortedSet<Integer>> wanted(KafkaCall call, ShareOffsets offsets,
      DescribeShareGroupOffsetsRequestGroup group) {
    Map<String, SortedSet<Integer>> wanted = new LinkedHashMap<>();
    if (group.topics() == null) {
      List<TopicImage> topics = offsets.topics(group.groupId());
      call.memory().addUpToAll(topics.stream().mapToLong(topic -> ENTRY_BYTES * topic.partitions().size()).sum());
      topics.forEach(topic -> wanted.put(topic.name(),
          new TreeSet<>(IntStream.range(0, topic.partitions().size()).boxed().toList())));
    } else {
      call.memory().add(group.topics().stream().mapToLong(one -> ENTRY_BYTES * (1 + one.partitions().size())).sum());
      group.topics()
          .forEach(one -> wanted.computeIfAbsent(one.topicName(), _ -> new TreeSet<>()).addAll(one.partitions()));
    }
    return wanted;
  }

  /** As in Kafka, a partition that the group does not consume has no offset, and no error. */
  private static DescribeShareGroupOffsetsResponseTopic describe(AuthorizedShareGroups groups, ShareOffsets offsets,
      String group, String name, SortedSet<Integer> partitions) {
    DescribeShareGroupOffsetsResponseTopic result = new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
    boolean allowed = groups.tryRequire(AclOperation.DESCRIBE, name);
    Optional<TopicImage> topic = allowed ? offsets.topic(name) : Optional.empty();
    topic.ifPresent(found -> result.setTopicId(MembershipHandlers.uuid(found.id())));
    List<QueueCall.Backlog> backlogs = topic.map(found -> offsets.describe(group, found)).orElse(List.of());
    for (int number : partitions) {
      DescribeShareGroupOffsetsResponsePartition partition = new DescribeShareGroupOffsetsResponsePartition()
          .setPartitionIndex(number).setStartOffset(UNKNOWN).setLeaderEpoch(UNKNOWN).setLag(UNKNOWN);
      if (!allowed) {
        partition.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
      } else if (number >= 0 && number < backlogs.size()) {
        partition.setStartOffset(backlogs.get(number).start()).setLag(backlogs.get(number).lag()).setLeaderEpoch(
            topic.flatMap(found -> found.partition(number)).map(PartitionState::leaderEpoch).orElse(UNKNOWN));
      }
      result.partitions().add(partition);
    }
    return result;
  }

  AlterShareGroupOffsetsResponse alter(KafkaCall call, AlterShareGroupOffsetsRequest request) {
    String id = request.data().groupId();
    AuthorizedShareGroups groups = groupFacade.forShareClient(call.context());
    AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
    try {
      call.memory()
          .add(request.data().topics().stream().mapToLong(one -> ENTRY_BYTES * (1 + one.partitions().size())).sum());
      ShareOffsets offsets = offsets(call);
      groups.alterOffsets(id, stillEmpty -> request.data().topics().forEach(topic -> {
        stillEmpty.run();
        response.responses().add(alter(groups, offsets, id, topic));
      }));
      return new AlterShareGroupOffsetsResponse(response);
    } catch (OttlaException e) {
      return new AlterShareGroupOffsetsResponse(new AlterShareGroupOffsetsResponseData()
          .setErrorCode(errors.of(id, e).code()).setErrorMessage(GroupAdminHandlers.message(e)));
    }
  }

  private AlterShareGroupOffsetsResponseTopic alter(AuthorizedShareGroups groups, ShareOffsets offsets, String group,
      AlterShareGroupOffsetsRequestTopic wanted) {
    String name = wanted.topicName();
    AlterShareGroupOffsetsResponseTopic result = new AlterShareGroupOffsetsResponseTopic().setTopicName(name);
    boolean allowed = groups.tryRequire(AclOperation.READ, name);
    Optional<TopicImage> topic = allowed ? offsets.topic(name) : Optional.empty();
    topic.ifPresent(found -> result.setTopicId(MembershipHandlers.uuid(found.id())));
    SortedMap<Integer, Long> starts = new TreeMap<>();
    wanted.partitions().forEach(one -> {
      AlterShareGroupOffsetsResponsePartition partition =
          new AlterShareGroupOffsetsResponsePartition().setPartitionIndex(one.partitionIndex());
      if (topic.flatMap(found -> found.partition(one.partitionIndex())).isEmpty()) {
        Errors error = allowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED;
        partition.setErrorCode(error.code()).setErrorMessage(error.message());
      } else if (one.startOffset() < 0) {
        partition.setErrorCode(Errors.INVALID_REQUEST.code()).setErrorMessage("A start offset must not be negative.");
      } else {
        starts.put(one.partitionIndex(), one.startOffset());
      }
      result.partitions().add(partition);
    });
    try {
      if (!starts.isEmpty()) {
        offsets.alter(group, topic.orElseThrow(), starts);
      }
    } catch (OttlaException e) {
      if (!ShareGroupHandlers.PERMANENT.contains(e.code())) {
        throw e;
      }
      short error = errors.of(group, e).code();
      String message = GroupAdminHandlers.message(e);
      result.partitions().stream().filter(one -> one.errorCode() == Errors.NONE.code())
          .forEach(one -> one.setErrorCode(error).setErrorMessage(message));
    }
    return result;
  }

  DeleteShareGroupOffsetsResponse delete(KafkaCall call, DeleteShareGroupOffsetsRequest request) {
    String id = request.data().groupId();
    AuthorizedShareGroups groups = groupFacade.forShareClient(call.context());
    DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData();
    try {
      List<String> names = GroupAdminHandlers.distinct(call,
          request.data().topics().stream().map(DeleteShareGroupOffsetsRequestTopic::topicName).toList());
      ShareOffsets offsets = offsets(call);
      groups.deleteOffsets(id, stillEmpty -> names.forEach(name -> {
        stillEmpty.run();
        response.responses().add(delete(groups, offsets, id, name));
      }));
      return new DeleteShareGroupOffsetsResponse(response);
    } catch (OttlaException e) {
      return new DeleteShareGroupOffsetsResponse(new DeleteShareGroupOffsetsResponseData()
          .setErrorCode(errors.of(id, e).code()).setErrorMessage(GroupAdminHandlers.message(e)));
    }
  }

  private static DeleteShareGroupOffsetsResponseTopic delete(AuthorizedShareGroups groups, ShareOffsets offsets,
      String group, String name) {
    DeleteShareGroupOffsetsResponseTopic result = new DeleteShareGroupOffsetsResponseTopic().setTopicName(name);
    if (!groups.tryRequire(AclOperation.READ, name)) {
      return result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
          .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message());
    }
    TopicImage topic = offsets.topic(name).orElse(null);
    if (topic != null && offsets.delete(group, topic)) {
      return result.setTopicId(MembershipHandlers.uuid(topic.id()));
    }
    return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
        .setErrorMessage(topic == null ? "The topic does not exist." : "The group has no offsets in this topic.");
  }
}
