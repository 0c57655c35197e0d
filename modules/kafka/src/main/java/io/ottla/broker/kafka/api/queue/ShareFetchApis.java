package io.ottla.broker.kafka.api.queue;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.queue.ShareFacade;
import io.ottla.broker.queue.ShareRequest;
import io.ottla.broker.queue.ShareResult;
import io.ottla.broker.queue.ShareSessions;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.jspecify.annotations.Nullable;

/** The handlers of ShareFetch and ShareAcknowledge. */
public final class ShareFetchApis implements KafkaApi.Family {
  /** The default of Kafka's {@code fetch.max.bytes} broker setting. */
  private static final int MAX_BYTES = 55 * 1024 * 1024;
  /** Bounds how long a fetch outlives a client whose disconnect goes unnoticed. */
  private static final int MAX_WAIT_MS = 300_000;
  private static final byte BATCH_OPTIMIZED = 0;
  private static final byte RECORD_LIMIT = 1;

  private final ShareFacade shares;

  public ShareFetchApis(ShareFacade shares) {
    this.shares = shares;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.SHARE_FETCH, 1, 2, ShareFetchRequest.class, this::fetch),
        KafkaApi.blocking(ApiKeys.SHARE_ACKNOWLEDGE, 1, 2, ShareAcknowledgeRequest.class, this::acknowledge));
  }

  private AbstractResponse fetch(KafkaCall call, ShareFetchRequest request) {
    ShareFetchRequestData data = request.data();
    requireValid(data.groupId(), data.memberId(), data.topics().size());
    if (data.shareAcquireMode() != BATCH_OPTIMIZED && data.shareAcquireMode() != RECORD_LIMIT) {
      throw Errors.INVALID_REQUEST.exception("The acquire mode must be 0 or 1, not " + data.shareAcquireMode() + ".");
    }
    Acknowledgements acknowledgements = new Acknowledgements(data.isRenewAck());
    List<TopicIdPartition> added = new ArrayList<>();
    data.topics().forEach(topic -> topic.partitions().forEach(one -> {
      TopicIdPartition partition = partition(topic.topicId(), one.partitionIndex());
      added.add(partition);
      one.acknowledgementBatches().forEach(
          batch -> acknowledgements.add(partition, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
    }));
    if (data.shareSessionEpoch() == ShareSession.OPEN && !acknowledgements.partitions().isEmpty()) {
      throw Errors.INVALID_REQUEST.exception("The request that opens a share session cannot acknowledge records.");
    }
    List<TopicIdPartition> forgotten = data.forgottenTopicsData().stream()
        .flatMap(topic -> topic.partitions().stream().map(number -> partition(topic.topicId(), number))).toList();
    // The response to a renewal must not wait, and the consumer is still busy with its records.
    ShareRequest.Fetch fetch = new ShareRequest.Fetch(added, forgotten, data.isRenewAck() ? 0 : data.maxRecords(),
        data.shareAcquireMode() == BATCH_OPTIMIZED, Math.min(data.maxBytes(), MAX_BYTES), data.minBytes(),
        Math.clamp(data.maxWaitMs(), 0, MAX_WAIT_MS));
    ShareResult.Executed result = execute(call,
        new ShareRequest(data.groupId(), data.memberId(), data.shareSessionEpoch(), acknowledgements.valid(), fetch));
    return new ShareResponses(result, acknowledgements, call.context().listener())
        .ofFetch(data.shareSessionEpoch() == ShareSession.OPEN ? added : List.of());
  }

  private AbstractResponse acknowledge(KafkaCall call, ShareAcknowledgeRequest request) {
    ShareAcknowledgeRequestData data = request.data();
    requireValid(data.groupId(), data.memberId(), data.topics().size());
    Acknowledgements acknowledgements = new Acknowledgements(data.isRenewAck());
    List<TopicIdPartition> named = new ArrayList<>();
    data.topics().forEach(topic -> topic.partitions().forEach(one -> {
      TopicIdPartition partition = partition(topic.topicId(), one.partitionIndex());
      named.add(partition);
      one.acknowledgementBatches().forEach(
          batch -> acknowledgements.add(partition, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
    }));
    ShareResult.Executed result = execute(call,
        new ShareRequest(data.groupId(), data.memberId(), data.shareSessionEpoch(), acknowledgements.valid(), null));
    return new ShareResponses(result, acknowledgements, call.context().listener()).ofAcknowledge(named);
  }

  private static void requireValid(@Nullable String group, @Nullable String member, int topics) {
    if (group == null || group.isEmpty() || member == null || member.isEmpty()) {
      throw Errors.INVALID_REQUEST.exception("The request needs a group id and a member id.");
    }
    if (topics > ShareSession.MAX_TOPICS) {
      throw Errors.INVALID_REQUEST
          .exception("The request has " + topics + " topics, and the limit is " + ShareSession.MAX_TOPICS + ".");
    }
  }

  private ShareResult.Executed execute(KafkaCall call, ShareRequest request) {
    return switch (call.session().state(ShareSessions.class, shares::newSessions).execute(call.context(), request,
        call.memory(), call.session()::chargeFetch)) {
      case ShareResult.Executed executed -> executed;
      case ShareResult.SessionError error -> throw switch (error) {
        case NOT_FOUND -> Errors.SHARE_SESSION_NOT_FOUND.exception();
        case INVALID_EPOCH -> Errors.INVALID_SHARE_SESSION_EPOCH.exception();
        case LIMIT_REACHED -> Errors.SHARE_SESSION_LIMIT_REACHED.exception();
      };
    };
  }

  private static TopicIdPartition partition(Uuid topic, int number) {
    if (number < 0) {
      throw Errors.INVALID_REQUEST.exception("The partition " + number + " is negative.");
    }
    return new TopicIdPartition(new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits()), number);
  }
}
