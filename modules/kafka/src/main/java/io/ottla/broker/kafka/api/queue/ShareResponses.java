package io.ottla.broker.kafka.api.queue;

import io.ottla.broker.kafka.api.KafkaNodes;
import io.ottla.broker.queue.ShareResult;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.jspecify.annotations.Nullable;

/** Converts the result of a share session's request to a response, with error codes that clients handle correctly. */
final class ShareResponses {
  private final ShareResult.Executed result;
  private final Acknowledgements acknowledgements;
  private final String listener;
  private final Map<Integer, Node> nodes = new LinkedHashMap<>();

  /**
   * The library keeps a response's topics in a hash table that takes cubic time if their ids collide, and the client
   * chooses the ids. The broker only iterates over the table, so any hash code will do.
   */
  private static final class FetchedTopic extends ShareFetchResponseData.ShareFetchableTopicResponse {
    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }

  /** See {@link FetchedTopic}. */
  private static final class AcknowledgedTopic extends ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse {
    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }

  ShareResponses(ShareResult.Executed result, Acknowledgements acknowledgements, String listener) {
    this.result = result;
    this.acknowledgements = acknowledgements;
    this.listener = listener;
  }

  /** @param listed the partitions to include even if they have nothing to report */
  ShareFetchResponse ofFetch(List<TopicIdPartition> listed) {
    Set<TopicIdPartition> partitions = new LinkedHashSet<>(result.deliveries().keySet());
    partitions.addAll(result.fetchErrors().keySet());
    partitions.addAll(acknowledgements.partitions());
    partitions.addAll(listed);
    ShareFetchResponse response =
        ShareFetchResponse.of(Errors.NONE, 0, new LinkedHashMap<>(), List.of(), result.leaseMs());
    Map<UUID, ShareFetchResponseData.ShareFetchableTopicResponse> topics = new LinkedHashMap<>();
    for (TopicIdPartition partition : partitions) {
      topics.computeIfAbsent(partition.topicId(), id -> new FetchedTopic().setTopicId(uuid(id))).partitions()
          .add(fetched(partition));
    }
    response.data().responses().addAll(topics.values());
    nodes.values().forEach(node -> response.data().nodeEndpoints().add(new ShareFetchResponseData.NodeEndpoint()
        .setNodeId(node.id()).setHost(node.host()).setPort(node.port()).setRack(node.rack())));
    return response;
  }

  private ShareFetchResponseData.PartitionData fetched(TopicIdPartition partition) {
    ApiError fetchError = fetchError(result.fetchErrors().get(partition));
    ApiError acknowledgeError = acknowledgeError(partition);
    ShareFetchResponseData.PartitionData data = new ShareFetchResponseData.PartitionData()
        .setPartitionIndex(partition.partition()).setErrorCode(fetchError.error().code())
        .setErrorMessage(fetchError.message()).setAcknowledgeErrorCode(acknowledgeError.error().code())
        .setAcknowledgeErrorMessage(acknowledgeError.message()).setRecords(MemoryRecords.EMPTY);
    ShareResult.Leader leader = leader(partition);
    data.currentLeader().setLeaderId(leader == null ? -1 : leader.broker().brokerId())
        .setLeaderEpoch(leader == null ? -1 : leader.epoch());
    ShareResult.Delivery delivery = result.deliveries().get(partition);
    if (delivery != null) {
      data.setRecords(MemoryRecords.readableRecords(delivery.batches()));
      delivery.ranges().forEach(range -> data.acquiredRecords().add(new ShareFetchResponseData.AcquiredRecords()
          .setFirstOffset(range.first()).setLastOffset(range.last()).setDeliveryCount((short) range.deliveryCount())));
    }
    return data;
  }

  ShareAcknowledgeResponse ofAcknowledge(List<TopicIdPartition> partitions) {
    ShareAcknowledgeResponseData response =
        new ShareAcknowledgeResponseData().setAcquisitionLockTimeoutMs(result.leaseMs());
    Map<UUID, ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse> topics = new LinkedHashMap<>();
    for (TopicIdPartition partition : new LinkedHashSet<>(partitions)) {
      ApiError error = acknowledgeError(partition);
      ShareAcknowledgeResponseData.PartitionData data = new ShareAcknowledgeResponseData.PartitionData()
          .setPartitionIndex(partition.partition()).setErrorCode(error.error().code()).setErrorMessage(error.message());
      ShareResult.Leader leader = leader(partition);
      data.currentLeader().setLeaderId(leader == null ? -1 : leader.broker().brokerId())
          .setLeaderEpoch(leader == null ? -1 : leader.epoch());
      topics.computeIfAbsent(partition.topicId(), id -> new AcknowledgedTopic().setTopicId(uuid(id))).partitions()
          .add(data);
    }
    response.responses().addAll(topics.values());
    nodes.values().forEach(node -> response.nodeEndpoints().add(new ShareAcknowledgeResponseData.NodeEndpoint()
        .setNodeId(node.id()).setHost(node.host()).setPort(node.port()).setRack(node.rack())));
    return new ShareAcknowledgeResponse(response);
  }

  /** Returns the partition's new leader if the client can reach it, and adds its address to the response. */
  private ShareResult.@Nullable Leader leader(TopicIdPartition partition) {
    ShareResult.Leader leader = result.leaders().get(partition);
    Node node = leader == null ? null : KafkaNodes.of(leader.broker(), listener).orElse(null);
    if (node == null) {
      return null;
    }
    nodes.put(node.id(), node);
    return leader;
  }

  /** Clients raise most fetch errors to the application, so any other failure is a response without records. */
  private static ApiError fetchError(@Nullable OttlaException failure) {
    return failure == null ? ApiError.NONE : ofPartition(failure, ApiError.NONE);
  }

  /** Clients may retry REQUEST_TIMED_OUT, and neither it nor UNKNOWN_SERVER_ERROR promises that nothing happened. */
  private ApiError acknowledgeError(TopicIdPartition partition) {
    String problem = acknowledgements.problemOf(partition);
    OttlaException failure = result.acknowledgementErrors().get(partition);
    if (failure == null) {
      return problem == null ? ApiError.NONE : new ApiError(Errors.INVALID_REQUEST, problem);
    }
    return switch (failure.code()) {
      case LEASE_LOST -> new ApiError(Errors.INVALID_RECORD_STATE, failure.getMessage());
      case INTERNAL, ILLEGAL_GROUP_STATE -> new ApiError(Errors.UNKNOWN_SERVER_ERROR, failure.getMessage());
      default -> ofPartition(failure, new ApiError(Errors.REQUEST_TIMED_OUT, failure.getMessage()));
    };
  }

  private static ApiError ofPartition(OttlaException failure, ApiError otherwise) {
    return switch (failure.code()) {
      case NOT_LEADER -> new ApiError(Errors.NOT_LEADER_OR_FOLLOWER, failure.getMessage());
      case UNKNOWN_TOPIC_ID -> new ApiError(Errors.UNKNOWN_TOPIC_ID, failure.getMessage());
      case UNKNOWN_PARTITION -> new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, failure.getMessage());
      // The broker's message names the topic, which a client that knows only its id must not learn.
      case NOT_AUTHORIZED -> new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED);
      default -> otherwise;
    };
  }

  private static Uuid uuid(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
