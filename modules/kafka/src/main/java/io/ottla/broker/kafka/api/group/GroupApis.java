package io.ottla.broker.kafka.api.group;

import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/** The Kafka APIs for consumer groups and share groups, with the versions that this broker offers. */
public final class GroupApis implements KafkaApi.Family {
  private final FindCoordinatorHandler coordinators;
  private final MembershipHandlers members;
  private final OffsetHandlers offsets;
  private final TxnOffsetCommitHandler transactionalOffsets;
  private final GroupAdminHandlers admin;
  private final ShareGroupHandlers shareGroups;
  private final ShareOffsetHandlers shareOffsets;
  private final GroupFacade groupFacade;

  public GroupApis(GroupFacade groupFacade, TransactionFacade transactionFacade, QueueAdmins queues,
      KafkaGroupSettings settings, MonotonicClock clock) {
    GroupErrors errors = new GroupErrors(clock);
    coordinators = new FindCoordinatorHandler(groupFacade, transactionFacade);
    members = new MembershipHandlers(groupFacade, settings, errors);
    offsets = new OffsetHandlers(groupFacade, errors);
    transactionalOffsets = new TxnOffsetCommitHandler(groupFacade, errors);
    shareGroups = new ShareGroupHandlers(groupFacade, queues, errors, clock);
    shareOffsets = new ShareOffsetHandlers(groupFacade, queues, errors);
    admin = new GroupAdminHandlers(groupFacade, shareGroups, errors);
    this.groupFacade = groupFacade;
  }

  @Override
  public List<KafkaApi.Feature> features() {
    return List.of(new KafkaApi.Feature("share.version", (short) 1,
        Map.of(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, ApiKeys.SHARE_FETCH, 1, ApiKeys.SHARE_ACKNOWLEDGE, 1)));
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.FIND_COORDINATOR, 0, 4, FindCoordinatorRequest.class, coordinators::find),
        KafkaApi.blocking(ApiKeys.JOIN_GROUP, 0, 9, JoinGroupRequest.class, members::join),
        KafkaApi.blocking(ApiKeys.SYNC_GROUP, 0, 5, SyncGroupRequest.class, members::sync),
        KafkaApi.blocking(ApiKeys.HEARTBEAT, 0, 4, HeartbeatRequest.class, members::heartbeat),
        KafkaApi.blocking(ApiKeys.LEAVE_GROUP, 0, 5, LeaveGroupRequest.class, members::leave),
        KafkaApi.blocking(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, 1, ConsumerGroupHeartbeatRequest.class,
            members::consumerHeartbeat),
        KafkaApi.blocking(ApiKeys.OFFSET_COMMIT, 2, 9, OffsetCommitRequest.class, offsets::commit),
        KafkaApi.blocking(ApiKeys.TXN_OFFSET_COMMIT, 0, 5, TxnOffsetCommitRequest.class, transactionalOffsets::commit),
        KafkaApi.blocking(ApiKeys.OFFSET_FETCH, 1, 9, OffsetFetchRequest.class, offsets::fetch),
        KafkaApi.blocking(ApiKeys.OFFSET_DELETE, 0, 0, OffsetDeleteRequest.class, offsets::delete),
        KafkaApi.blocking(ApiKeys.LIST_GROUPS, 0, 5, ListGroupsRequest.class, admin::list),
        KafkaApi.blocking(ApiKeys.DESCRIBE_GROUPS, 0, 6, DescribeGroupsRequest.class, admin::describe),
        KafkaApi.blocking(ApiKeys.CONSUMER_GROUP_DESCRIBE, 0, 1, ConsumerGroupDescribeRequest.class,
            admin::describeConsumerGroups),
        KafkaApi.blocking(ApiKeys.DELETE_GROUPS, 0, 2, DeleteGroupsRequest.class, admin::delete),
        KafkaApi.blocking(ApiKeys.SHARE_GROUP_HEARTBEAT, 1, 1, ShareGroupHeartbeatRequest.class,
            shareGroups::heartbeat),
        KafkaApi.blocking(ApiKeys.SHARE_GROUP_DESCRIBE, 1, 1, ShareGroupDescribeRequest.class, shareGroups::describe),
        KafkaApi.blocking(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, 1, DescribeShareGroupOffsetsRequest.class,
            shareOffsets::describe),
        KafkaApi.blocking(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0, 0, AlterShareGroupOffsetsRequest.class,
            shareOffsets::alter),
        KafkaApi.blocking(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0, DeleteShareGroupOffsetsRequest.class,
            shareOffsets::delete));
  }
}
