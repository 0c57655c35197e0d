package io.ottla.broker.kafka.api.group;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.group.AuthorizedKafkaGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.ConsumerEmbedding;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.GroupDescription.Phase;
import io.ottla.broker.group.core.GroupDescription.Summary;
import io.ottla.broker.group.core.KafkaGroupDescription;
import io.ottla.broker.group.core.KafkaGroupDescription.Participant;
import io.ottla.broker.group.core.KafkaGroupDescription.TopicShare;
import io.ottla.broker.group.core.MemberClient;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteGroupsResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;

/** Serves ListGroups, DescribeGroups, ConsumerGroupDescribe and DeleteGroups. */
final class GroupAdminHandlers {
  /** The first version of DescribeGroups that reports an unknown group as an error instead of as a dead group. */
  private static final int DESCRIBE_WITH_NOT_FOUND = 6;
  /** Only from this version on can a client tell a share group from a consumer group by its type. */
  private static final int LIST_WITH_TYPES = 5;
  private static final int MAX_MESSAGE = 1_000;
  private static final long ENTRY_BYTES = 500;
  private static final long PARTITION_BYTES = 50;
  private static final List<AclOperation> GROUP_OPERATIONS = List.of(AclOperation.READ, AclOperation.DELETE,
      AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);

  private final GroupFacade groupFacade;
  private final ShareGroupHandlers shareGroups;
  private final GroupErrors errors;

  GroupAdminHandlers(GroupFacade groupFacade, ShareGroupHandlers shareGroups, GroupErrors errors) {
    this.groupFacade = groupFacade;
    this.shareGroups = shareGroups;
    this.errors = errors;
  }

  /** Returns the failure's message, shortened because it may quote a client's text and must fit a protocol string. */
  static String message(OttlaException failure) {
    return failure.getMessage().substring(0, Math.min(failure.getMessage().length(), MAX_MESSAGE));
  }

  ListGroupsResponse list(KafkaCall call, ListGroupsRequest request) {
    Set<String> states = lowerCase(request.data().statesFilter());
    Set<String> types = lowerCase(request.data().typesFilter());
    ListGroupsResponseData response = new ListGroupsResponseData();
    try {
      List<Summary> found = groupFacade.forKafkaClient(call.context()).list();
      call.memory().addUpToAll(ENTRY_BYTES * found.size());
      for (Summary group : found) {
        String type = isConsumerGroup(group) ? "consumer" : "classic";
        String state = isConsumerGroup(group) ? consumerState(group) : classicState(group);
        if ((types.isEmpty() || types.contains(type))
            && (states.isEmpty() || states.contains(state.toLowerCase(Locale.ROOT)))) {
          response.groups().add(new ListedGroup().setGroupId(group.group()).setProtocolType(protocolType(group))
              .setGroupState(state).setGroupType(type));
        }
      }
      if (call.version() >= LIST_WITH_TYPES && (types.isEmpty() || types.contains(ShareGroupHandlers.TYPE))) {
        // Concurrent creations can give a queue the name of a consumer group, which then keeps it.
        Set<String> taken = found.stream().map(Summary::group).collect(Collectors.toSet());
        shareGroups.list(call, !types.isEmpty()).stream().filter(one -> !taken.contains(one.groupId())
            && (states.isEmpty() || states.contains(one.groupState().toLowerCase(Locale.ROOT))))
            .forEach(response.groups()::add);
      }
    } catch (OttlaException e) {
      // Clients send this request to every broker, and retry it only after these two errors.
      Errors error = errors.of("", e);
      response.setErrorCode((error == Errors.NOT_COORDINATOR ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error).code());
    }
    return new ListGroupsResponse(response);
  }

  private static Set<String> lowerCase(List<String> names) {
    return names.stream().map(name -> name.strip().toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }

  /** As in Kafka, a group that has only offsets is a classic group without a protocol type. */
  private static boolean isConsumerGroup(Summary group) {
    GroupDescription.Protocol protocol = group.protocol();
    return protocol == null ? !group.simple() : protocol.phase() == null;
  }

  private static String protocolType(Summary group) {
    GroupDescription.Protocol protocol = group.protocol();
    if (protocol != null) {
      return protocol.type();
    }
    return group.simple() ? "" : ConsumerEmbedding.PROTOCOL_TYPE;
  }

  private static String consumerState(Summary group) {
    return group.state() == GroupDescription.State.RECONCILING ? "Reconciling" : classicState(group);
  }

  private static String classicState(Summary group) {
    GroupDescription.Protocol protocol = group.protocol();
    return switch (group.state()) {
      case EMPTY -> "Empty";
      case STABLE -> "Stable";
      case RECONCILING ->
          protocol != null && protocol.phase() == Phase.COMPLETING ? "CompletingRebalance" : "PreparingRebalance";
    };
  }

  /** Describes groups of both types, so that tools which predate the consumer protocol also see all members. */
  DescribeGroupsResponse describe(KafkaCall call, DescribeGroupsRequest request) {
    AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
    DescribeGroupsResponseData response = new DescribeGroupsResponseData();
    for (String id : distinct(call, request.data().groups())) {
      DescribeGroupsResponseData.DescribedGroup result = new DescribeGroupsResponseData.DescribedGroup().setGroupId(id);
      try {
        KafkaGroupDescription group = charged(call, groups.describe(id));
        Summary summary = group.summary();
        result.setGroupState(classicState(summary)).setProtocolType(protocolType(summary))
            .setProtocolData(summary.state() == GroupDescription.State.STABLE ? summary.assignor() : "")
            .setMembers(group.members().stream().map(one -> classicMember(groups, summary, one)).toList());
      } catch (OttlaException e) {
        boolean isDead = e.code() == ErrorCode.GROUP_ID_NOT_FOUND;
        boolean hasMessage = call.version() >= DESCRIBE_WITH_NOT_FOUND;
        result.setGroupState(isDead ? "Dead" : "").setErrorMessage(hasMessage ? message(e) : null)
            .setErrorCode((isDead && !hasMessage ? Errors.NONE : errors.of(id, e)).code());
      }
      if (request.data().includeAuthorizedOperations() && result.errorCode() == Errors.NONE.code()) {
        result.setAuthorizedOperations(authorizedOperations(groups, id));
      }
      response.groups().add(result);
    }
    return new DescribeGroupsResponse(response);
  }

  private static DescribedGroupMember classicMember(AuthorizedKafkaGroups groups, Summary group, Participant member) {
    Opaque metadata = member.metadata();
    Opaque assignment = member.assignment();
    if (isConsumerGroup(group)) {
      metadata = ConsumerEmbedding.writeSubscription(member.topics().stream().filter(groups::isVisible).toList());
      assignment = ConsumerEmbedding.writeAssignment(member.assigned().stream()
          .filter(share -> groups.isVisible(share.topic()))
          .flatMap(share -> share.partitions().stream().map(number -> new TopicPartition(share.topic(), number)))
          .toList());
    }
    return new DescribedGroupMember().setMemberId(member.id()).setGroupInstanceId(member.client().instanceId())
        .setClientId(member.client().clientId()).setClientHost(member.client().host())
        .setMemberMetadata(metadata.bytes()).setMemberAssignment(assignment.bytes());
  }

  ConsumerGroupDescribeResponse describeConsumerGroups(KafkaCall call, ConsumerGroupDescribeRequest request) {
    AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
    ConsumerGroupDescribeResponseData response = new ConsumerGroupDescribeResponseData();
    for (String id : distinct(call, request.data().groupIds())) {
      ConsumerGroupDescribeResponseData.DescribedGroup result = new ConsumerGroupDescribeResponseData.DescribedGroup()
          .setGroupId(id);
      try {
        KafkaGroupDescription group = charged(call, groups.describe(id));
        if (!isConsumerGroup(group.summary())) {
          result.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code()).setErrorMessage("The group is a classic group.");
        } else if (!group.members().stream().flatMap(GroupAdminHandlers::shares).map(TopicShare::topic).distinct()
            .allMatch(groups::isVisible)) {
          result.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
              .setErrorMessage("The client may not describe all topics that the group consumes.");
        } else {
          result.setGroupState(consumerState(group.summary())).setGroupEpoch(group.epoch())
              .setAssignmentEpoch(group.epoch()).setAssignorName(group.summary().assignor())
              .setMembers(group.members().stream().map(GroupAdminHandlers::consumerMember).toList());
          if (request.data().includeAuthorizedOperations()) {
            result.setAuthorizedOperations(authorizedOperations(groups, id));
          }
        }
      } catch (OttlaException e) {
        result.setErrorCode(errors.of(id, e).code()).setErrorMessage(message(e));
      }
      response.groups().add(result);
    }
    return new ConsumerGroupDescribeResponse(response);
  }

  private static ConsumerGroupDescribeResponseData.Member consumerMember(Participant member) {
    MemberClient client = member.client();
    return new ConsumerGroupDescribeResponseData.Member().setMemberId(member.id()).setInstanceId(client.instanceId())
        .setRackId(client.rack()).setMemberEpoch(member.epoch()).setClientId(client.clientId())
        .setClientHost(client.host()).setSubscribedTopicNames(List.copyOf(member.topics()))
        .setSubscribedTopicRegex(member.regex().isEmpty() ? null : member.regex())
        .setAssignment(assignment(member.assigned())).setTargetAssignment(assignment(member.target()))
        .setMemberType((byte) (member.classic() ? 0 : 1));
  }

  private static ConsumerGroupDescribeResponseData.Assignment assignment(List<TopicShare> shares) {
    return new ConsumerGroupDescribeResponseData.Assignment().setTopicPartitions(shares.stream()
        .map(share -> new ConsumerGroupDescribeResponseData.TopicPartitions()
            .setTopicId(MembershipHandlers.uuid(share.id())).setTopicName(share.topic())
            .setPartitions(share.partitions()))
        .toList());
  }

  private static Stream<TopicShare> shares(Participant member) {
    return Stream.concat(member.assigned().stream(), member.target().stream());
  }

  private static KafkaGroupDescription charged(KafkaCall call, KafkaGroupDescription group) {
    call.memory().addUpToAll(group.members().stream()
        .mapToLong(one -> ENTRY_BYTES + one.metadata().size() + one.assignment().size()
            + one.topics().stream().mapToLong(name -> 2L * name.length()).sum()
            + shares(one).mapToLong(share -> ENTRY_BYTES + PARTITION_BYTES * share.partitions().size()).sum())
        .sum());
    return group;
  }

  static int authorizedOperations(AuthorizedKafkaGroups groups, String group) {
    return GROUP_OPERATIONS.stream().filter(operation -> groups.allows(operation, group))
        .mapToInt(operation -> 1 << org.apache.kafka.common.acl.AclOperation.valueOf(operation.name()).code()).sum();
  }

  DeleteGroupsResponse delete(KafkaCall call, DeleteGroupsRequest request) {
    AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
    DeleteGroupsResponseData response = new DeleteGroupsResponseData();
    for (String id : distinct(call, request.data().groupsNames())) {
      Errors error = Errors.NONE;
      try {
        if (!shareGroups.delete(call, id)) {
          groups.delete(id);
        }
      } catch (OttlaException e) {
        error = e.code() == ErrorCode.ILLEGAL_GROUP_STATE ? Errors.NON_EMPTY_GROUP : errors.of(id, e);
      }
      response.results().add(new DeletableGroupResult().setGroupId(id).setErrorCode(error.code()));
    }
    return new DeleteGroupsResponse(response);
  }

  /** Removes repeated ids, which must not multiply the size of the response, and reserves memory for the rest. */
  static List<String> distinct(KafkaCall call, List<String> ids) {
    List<String> distinct = ids.stream().distinct().toList();
    call.memory().add(ENTRY_BYTES * distinct.size());
    return distinct;
  }
}
