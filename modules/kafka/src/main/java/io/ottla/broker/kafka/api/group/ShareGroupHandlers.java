package io.ottla.broker.kafka.api.group;

import io.ottla.broker.group.AuthorizedShareGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.ShareMessages;
import io.ottla.broker.group.core.ShareMessages.MissingQueue;
import io.ottla.broker.group.core.ShareMessages.Participant;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.RejectionLog;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/** Serves ShareGroupHeartbeat and ShareGroupDescribe, and the share groups in ListGroups and DeleteGroups. */
final class ShareGroupHandlers {
  static final String TYPE = "share";
  /** The failures of a change to a queue that a retry would not resolve. */
  static final Set<ErrorCode> PERMANENT = Set.of(ErrorCode.QUEUE_NAME_IN_USE, ErrorCode.NOT_AUTHORIZED,
      ErrorCode.INCOMPLETE_REQUEST, ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_CONFIG);
  /** A heartbeat starts no creation of a queue after this time. */
  private static final long CREATION_MS = 2_000;
  private static final long ENTRY_BYTES = 500;
  private static final long PARTITION_BYTES = 30;

  private final GroupFacade groupFacade;
  private final QueueAdmins queues;
  private final GroupErrors errors;
  private final MonotonicClock clock;
  private final RejectionLog deferred;

  ShareGroupHandlers(GroupFacade groupFacade, QueueAdmins queues, GroupErrors errors, MonotonicClock clock) {
    this.groupFacade = groupFacade;
    this.queues = queues;
    this.errors = errors;
    this.clock = clock;
    this.deferred = new RejectionLog("share_queue_creation_deferred", "group", EnumSet.allOf(ErrorCode.class), clock);
  }

  ShareGroupHeartbeatResponse heartbeat(KafkaCall call, ShareGroupHeartbeatRequest request) {
    ShareGroupHeartbeatRequestData data = request.data();
    ShareMessages.Heartbeat beat = new ShareMessages.Heartbeat(data.groupId(), data.memberId(), data.memberEpoch(),
        MembershipHandlers.client(call, null, data.rackId()),
        data.subscribedTopicNames() == null ? null : new TreeSet<>(data.subscribedTopicNames()));
    ShareGroupHeartbeatResponseData response = new ShareGroupHeartbeatResponseData();
    try {
      ShareMessages.Reply reply = groupFacade.forShareClient(call.context())
          .heartbeat(beat, missing -> createQueues(call, beat.group(), missing)).orElse(null);
      if (reply == null) {
        return new ShareGroupHeartbeatResponse(response.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
            .setErrorMessage("The client may not read all topics that it subscribes to."));
      }
      List<Topic> assigned = reply.assignment();
      if (assigned != null) {
        call.memory().addUpToAll(bytes(assigned));
        response.setAssignment(new ShareGroupHeartbeatResponseData.Assignment().setTopicPartitions(
            assigned.stream().map(topic -> new ShareGroupHeartbeatResponseData.TopicPartitions()
                .setTopicId(MembershipHandlers.uuid(topic.id())).setPartitions(partitions(topic))).toList()));
      }
      response.setMemberId(beat.member()).setMemberEpoch(reply.epoch()).setHeartbeatIntervalMs(reply.intervalMs());
    } catch (OttlaException e) {
      response.setErrorCode(errors.of(beat.group(), e).code()).setErrorMessage(GroupAdminHandlers.message(e));
    }
    return new ShareGroupHeartbeatResponse(response);
  }

  /** Creates as many queues as the time allows. The member gets the other topics after a later heartbeat. */
  private void createQueues(KafkaCall call, String group, List<MissingQueue> missing) {
    long startMs = clock.millis();
    List<MissingQueue> rotated = new ArrayList<>(missing);
    Collections.rotate(rotated, (int) startMs); // a topic that fails slowly must not always come first
    for (MissingQueue one : rotated) {
      if (clock.millis() - startMs > CREATION_MS) {
        return;
      }
      try {
        queues.forClient(call.context()).shareQueues().ensure(group, one.topicId(), one.lookBackMs());
      } catch (OttlaException e) {
        if (PERMANENT.contains(e.code())) {
          throw e;
        }
        deferred.record(group, e);
      }
    }
  }

  ShareGroupDescribeResponse describe(KafkaCall call, ShareGroupDescribeRequest request) {
    AuthorizedShareGroups groups = groupFacade.forShareClient(call.context());
    ShareGroupDescribeResponseData response = new ShareGroupDescribeResponseData();
    for (String id : GroupAdminHandlers.distinct(call, request.data().groupIds())) {
      DescribedGroup result = new DescribedGroup().setGroupId(id);
      try {
        ShareMessages.Description group = groups.describe(id);
        if (group.members().stream().flatMap(one -> one.topics().stream()).distinct().allMatch(groups::isVisible)) {
          call.memory().addUpToAll(group.members().stream().mapToLong(ShareGroupHandlers::bytes).sum());
          result.setGroupState(state(!group.members().isEmpty())).setGroupEpoch(group.epoch())
              .setAssignmentEpoch(group.epoch()).setAssignorName("simple")
              .setMembers(group.members().stream().map(ShareGroupHandlers::member).toList());
          if (request.data().includeAuthorizedOperations()) {
            result.setAuthorizedOperations(
                GroupAdminHandlers.authorizedOperations(groupFacade.forKafkaClient(call.context()), id));
          }
        } else {
          result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
              .setErrorMessage("The client may not describe all topics that the group consumes.");
        }
      } catch (OttlaException e) {
        result.setErrorCode(errors.of(id, e).code()).setErrorMessage(GroupAdminHandlers.message(e));
      }
      response.groups().add(result);
    }
    return new ShareGroupDescribeResponse(response);
  }

  private static ShareGroupDescribeResponseData.Member member(Participant member) {
    return new ShareGroupDescribeResponseData.Member().setMemberId(member.id()).setMemberEpoch(member.epoch())
        .setRackId(member.client().rack()).setClientId(member.client().clientId())
        .setClientHost(member.client().host()).setSubscribedTopicNames(List.copyOf(member.topics()))
        .setAssignment(new ShareGroupDescribeResponseData.Assignment().setTopicPartitions(member.assigned().stream()
            .map(topic -> new ShareGroupDescribeResponseData.TopicPartitions().setTopicName(topic.name())
                .setTopicId(MembershipHandlers.uuid(topic.id())).setPartitions(partitions(topic)))
            .toList()));
  }

  private static List<Integer> partitions(Topic topic) {
    return IntStream.range(0, topic.partitions()).boxed().toList();
  }

  private static long bytes(Participant member) {
    return ENTRY_BYTES + bytes(member.assigned())
        + member.topics().stream().mapToLong(name -> 2L * name.length()).sum();
  }

  private static long bytes(List<Topic> assigned) {
    return assigned.stream().mapToLong(topic -> ENTRY_BYTES + PARTITION_BYTES * topic.partitions()).sum();
  }

  private static String state(boolean hasMembers) {
    return hasMembers ? "Stable" : "Empty";
  }

  /** Returns the share groups that this broker coordinates; see {@link AuthorizedShareGroups#list}. */
  List<ListedGroup> list(KafkaCall call, boolean allQueues) {
    List<ShareMessages.Listed> found = groupFacade.forShareClient(call.context()).list(allQueues);
    call.memory().addUpToAll(ENTRY_BYTES * found.size());
    return found.stream().map(one -> new ListedGroup().setGroupId(one.group()).setProtocolType(TYPE).setGroupType(TYPE)
        .setGroupState(state(one.hasMembers()))).toList();
  }

  /** Deletes a share group with all its queues. Returns false if the id does not belong to a share group. */
  boolean delete(KafkaCall call, String id) {
    return groupFacade.forShareClient(call.context()).delete(id,
        () -> queues.forClient(call.context()).shareQueues().deleteAll(id));
  }
}
