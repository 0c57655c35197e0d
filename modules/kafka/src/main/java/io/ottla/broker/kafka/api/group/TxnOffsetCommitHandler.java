package io.ottla.broker.kafka.api.group;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.AuthorizedKafkaGroups;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.ClassicMessages.Sender;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitResponse;

/** Serves TxnOffsetCommit, which stages a group's offsets in a transaction. */
final class TxnOffsetCommitHandler {
  /** The first version whose clients know TRANSACTION_ABORTABLE. */
  private static final int WITH_ABORTABLE_ERROR = 4;
  /** The highest version that kafkajs sends. It retries this request only after UNKNOWN_TOPIC_OR_PARTITION. */
  private static final int LAST_OF_KAFKAJS = 1;
  /** The first version that adds the group to the transaction without AddOffsetsToTxn (KIP-890). */
  private static final int WITH_IMPLICIT_ADD = 5;

  private final GroupFacade groupFacade;
  private final GroupErrors errors;

  TxnOffsetCommitHandler(GroupFacade groupFacade, GroupErrors errors) {
    this.groupFacade = groupFacade;
    this.errors = errors;
  }

  TxnOffsetCommitResponse commit(KafkaCall call, TxnOffsetCommitRequest request) {
    TxnOffsetCommitRequestData data = request.data();
    AuthorizedKafkaGroups groups = groupFacade.forKafkaClient(call.context());
    try {
      groups.requireTransactionalId(data.transactionalId());
    } catch (OttlaException e) {
      return failed(data, e.code() == ErrorCode.NOT_AUTHORIZED
          ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : errors.of(data.groupId(), e));
    }
    List<OffsetCommit> offsets = new ArrayList<>();
    data.topics().forEach(topic -> topic.partitions()
        .forEach(one -> offsets.add(new OffsetCommit(new TopicPartition(topic.name(), one.partitionIndex()),
            new Position(one.committedOffset(), Math.max(-1, one.committedLeaderEpoch())),
            Objects.requireNonNullElse(one.committedMetadata(), "")))));
    try {
      Map<TopicPartition, ErrorCode> rejected = groups.stage(
          new Sender(data.groupId(), data.memberId(), data.groupInstanceId(), data.generationIdOrMemberEpoch()),
          data.transactionalId(), new Producer(data.producerId(), data.producerEpoch()),
          call.version() >= WITH_IMPLICIT_ADD, offsets, call.origin());
      return response(data, partition -> GroupErrors.ofItem(rejected.get(partition)));
    } catch (OttlaException e) {
      return failed(data, error(call, data.groupId(), e));
    }
  }

  /** Returns an error that clients of this version handle. They treat any other error as fatal. */
  private Errors error(KafkaCall call, String group, OttlaException failure) {
    Errors error = errors.of(group, failure);
    return switch (failure.code()) {
      case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
      case INVALID_TXN_STATE -> call.version() >= WITH_ABORTABLE_ERROR ? Errors.TRANSACTION_ABORTABLE : error;
      case CONCURRENT_TRANSACTIONS ->
          call.version() > LAST_OF_KAFKAJS ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.UNKNOWN_TOPIC_OR_PARTITION;
      case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH -> Errors.ILLEGAL_GENERATION;
      default -> error;
    };
  }

  private static TxnOffsetCommitResponse failed(TxnOffsetCommitRequestData request, Errors error) {
    return response(request, _ -> error.code());
  }

  private static TxnOffsetCommitResponse response(TxnOffsetCommitRequestData request,
      Function<TopicPartition, Short> errorCode) {
    TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
    request.topics().forEach(topic -> response.topics().add(new TxnOffsetCommitResponseTopic().setName(topic.name())
        .setPartitions(topic.partitions().stream()
            .map(one -> new TxnOffsetCommitResponsePartition().setPartitionIndex(one.partitionIndex())
                .setErrorCode(errorCode.apply(new TopicPartition(topic.name(), one.partitionIndex()))))
            .toList())));
    return new TxnOffsetCommitResponse(response);
  }
}
