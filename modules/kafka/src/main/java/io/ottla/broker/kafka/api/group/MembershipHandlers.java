package io.ottla.broker.kafka.api.group;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.ClassicMessages.Join;
import io.ottla.broker.group.core.ClassicMessages.Joined;
import io.ottla.broker.group.core.ClassicMessages.Leaver;
import io.ottla.broker.group.core.ClassicMessages.Protocol;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.ClassicMessages.Sync;
import io.ottla.broker.group.core.ClassicMessages.Synced;
import io.ottla.broker.group.core.ConsumerHeartbeats;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.group.core.MemberClient;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.SyncGroupResponse;
import org.jspecify.annotations.Nullable;

/** Serves JoinGroup, SyncGroup, Heartbeat and LeaveGroup of the classic protocol, and ConsumerGroupHeartbeat. */
final class MembershipHandlers {
  /** The stored prefix of a client id, in code points. A member id, which adds a UUID, then has at most 255 chars. */
  private static final int MAX_CLIENT_ID = 100;
  private static final long PEER_BYTES = 400;

  private final GroupFacade groupFacade;
  private final KafkaGroupSettings settings;
  private final GroupErrors errors;

  MembershipHandlers(GroupFacade groupFacade, KafkaGroupSettings settings, GroupErrors errors) {
    this.groupFacade = groupFacade;
    this.settings = settings;
    this.errors = errors;
  }

  JoinGroupResponse join(KafkaCall call, JoinGroupRequest request) {
    JoinGroupRequestData data = request.data();
    MemberClient client = client(call, data.groupInstanceId(), null);
    String newId =
        shortened(Objects.requireNonNullElse(client.instanceId(), client.clientId())) + "-" + UUID.randomUUID();
    Join join = new Join(data.groupId(), data.memberId(), newId, client, data.sessionTimeoutMs(),
        data.rebalanceTimeoutMs(), data.protocolType(),
        data.protocols().stream().map(one -> new Protocol(one.name(), new Opaque(one.metadata()))).toList(),
        JoinGroupRequest.requiresKnownMemberId(call.version()),
        JoinGroupRequest.supportsSkippingAssignment(call.version()));
    JoinGroupResponseData response = new JoinGroupResponseData().setMemberId(data.memberId());
    try {
      Joined joined = groupFacade.forKafkaClient(call.context()).join(join, settings);
      call.memory().addUpToAll(joined.members().stream().mapToLong(one -> PEER_BYTES + one.metadata().size()).sum());
      response.setMemberId(joined.memberId());
      if (joined.generation() == Joined.ID_REQUIRED) {
        response.setErrorCode(Errors.MEMBER_ID_REQUIRED.code());
      } else {
        response.setGenerationId(joined.generation()).setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName()).setLeader(joined.leader())
            .setSkipAssignment(joined.skipAssignment());
        joined.members().forEach(one -> response.members().add(new JoinGroupResponseMember()
            .setMemberId(one.memberId()).setGroupInstanceId(one.instanceId()).setMetadata(one.metadata().bytes())));
      }
    } catch (OttlaException e) {
      response.setErrorCode(errors.of(data.groupId(), e).code());
    }
    return new JoinGroupResponse(response, call.version());
  }

  /** Kafka reports a client's address with a leading slash, which tools expect. */
  static MemberClient client(KafkaCall call, @Nullable String instanceId, @Nullable String rack) {
    return new MemberClient(shortened(call.clientId()), "/" + call.context().caller().host(), instanceId, rack);
  }

  private static String shortened(String text) {
    return text.substring(0,
        text.offsetByCodePoints(0, Math.min(MAX_CLIENT_ID, text.codePointCount(0, text.length()))));
  }

  SyncGroupResponse sync(KafkaCall call, SyncGroupRequest request) {
    SyncGroupRequestData data = request.data();
    Map<String, Opaque> assignments = new HashMap<>();
    data.assignments().forEach(one -> assignments.put(one.memberId(), new Opaque(one.assignment())));
    SyncGroupResponseData response = new SyncGroupResponseData();
    try {
      Synced synced = groupFacade.forKafkaClient(call.context())
          .sync(new Sync(new Sender(data.groupId(), data.memberId(), data.groupInstanceId(), data.generationId()),
              data.protocolType(), data.protocolName(), assignments));
      call.memory().addUpToAll(synced.assignment().size());
      response.setProtocolType(synced.protocolType()).setProtocolName(synced.protocolName())
          .setAssignment(synced.assignment().bytes());
    } catch (OttlaException e) {
      // The Java consumer throws COORDINATOR_LOAD_IN_PROGRESS from poll here, but retries it when it joins again.
      boolean loading = e.code() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
      response.setErrorCode((loading ? Errors.REBALANCE_IN_PROGRESS : errors.of(data.groupId(), e)).code());
    }
    return new SyncGroupResponse(response);
  }

  HeartbeatResponse heartbeat(KafkaCall call, HeartbeatRequest request) {
    HeartbeatRequestData data = request.data();
    HeartbeatResponseData response = new HeartbeatResponseData();
    try {
      groupFacade.forKafkaClient(call.context())
          .heartbeat(new Sender(data.groupId(), data.memberId(), data.groupInstanceId(), data.generationId()));
    } catch (OttlaException e) {
      // As in Kafka, a member keeps consuming while its coordinator loads. Older clients cannot handle that error here.
      if (e.code() != ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) {
        response.setErrorCode(errors.of(data.groupId(), e).code());
      }
    }
    return new HeartbeatResponse(response);
  }

  LeaveGroupResponse leave(KafkaCall call, LeaveGroupRequest request) {
    String group = request.data().groupId();
    List<Leaver> leavers = request.members().stream().map(one -> new Leaver(one.memberId(), one.groupInstanceId()))
        .toList();
    try {
      Map<Leaver, ErrorCode> failed = groupFacade.forKafkaClient(call.context()).leave(group, leavers);
      return new LeaveGroupResponse(leavers.stream().map(one -> new MemberResponse().setMemberId(one.memberId())
          .setGroupInstanceId(one.instanceId()).setErrorCode(GroupErrors.ofItem(failed.get(one)))).toList(),
          Errors.NONE, 0, call.version());
    } catch (OttlaException e) {
      return new LeaveGroupResponse(new LeaveGroupResponseData().setErrorCode(errors.of(group, e).code()));
    }
  }

  ConsumerGroupHeartbeatResponse consumerHeartbeat(KafkaCall call, ConsumerGroupHeartbeatRequest request) {
    ConsumerGroupHeartbeatRequestData data = request.data();
    boolean needsId = call.version() == 0 && data.memberId().isEmpty() && data.memberEpoch() == ConsumerHeartbeats.JOIN;
    String memberId = needsId ? Uuid.randomUuid().toString() : data.memberId();
    ConsumerGroupHeartbeatResponseData response = new ConsumerGroupHeartbeatResponseData();
    try {
      ConsumerHeartbeats.Heartbeat beat = new ConsumerHeartbeats.Heartbeat(data.groupId(), memberId,
          data.memberEpoch(), client(call, data.instanceId(), data.rackId()), data.rebalanceTimeoutMs(),
          data.subscribedTopicNames() == null ? null : new TreeSet<>(data.subscribedTopicNames()),
          data.subscribedTopicRegex(), data.serverAssignor(), owned(data));
      groupFacade.forKafkaClient(call.context()).heartbeat(beat, settings).ifPresentOrElse(
          reply -> response.setMemberId(memberId).setMemberEpoch(reply.epoch())
              .setHeartbeatIntervalMs(reply.intervalMs()).setAssignment(assignment(reply.assignment())),
          () -> response.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
              .setErrorMessage("The client may not describe all topics that it subscribes to."));
    } catch (OttlaException e) {
      response.setErrorCode(errors.of(data.groupId(), e).code()).setErrorMessage(GroupAdminHandlers.message(e));
    }
    return new ConsumerGroupHeartbeatResponse(response);
  }

  private static @Nullable Set<TopicIdPartition> owned(ConsumerGroupHeartbeatRequestData data) {
    if (data.topicPartitions() == null) {
      return null;
    }
    Set<TopicIdPartition> owned = new TreeSet<>();
    data.topicPartitions().forEach(topic -> {
      UUID id = new UUID(topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
      topic.partitions().stream().filter(number -> number >= 0)
          .forEach(number -> owned.add(new TopicIdPartition(id, number)));
    });
    return owned;
  }

  private static ConsumerGroupHeartbeatResponseData.@Nullable Assignment assignment(
      @Nullable SortedSet<TopicIdPartition> partitions) {
    if (partitions == null) {
      return null;
    }
    Map<UUID, TopicPartitions> byTopic = new LinkedHashMap<>();
    partitions.forEach(one -> byTopic.computeIfAbsent(one.topicId(), id -> new TopicPartitions().setTopicId(uuid(id)))
        .partitions().add(one.partition()));
    return new ConsumerGroupHeartbeatResponseData.Assignment().setTopicPartitions(List.copyOf(byTopic.values()));
  }

  static Uuid uuid(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
