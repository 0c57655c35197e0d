package io.ottla.broker.kafka.api.records;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.partition.FetchPosition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.direct.FetchCommand;
import io.ottla.common.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The handler of Fetch. It never creates a fetch session, so clients always send full requests. It treats every caller
 * as a consumer, because brokers do not replicate over this protocol.
 */
public final class FetchApi implements KafkaApi.Family {
  /** The default of Kafka's {@code fetch.max.bytes} broker setting. */
  private static final int MAX_BYTES = 55 * 1024 * 1024;
  /** Bounds how long a fetch outlives a client whose disconnect goes unnoticed. */
  private static final int MAX_WAIT_MS = 300_000;

  private final RecordFacade recordFacade;

  public FetchApi(RecordFacade recordFacade) {
    this.recordFacade = recordFacade;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.FETCH, 4, 12, FetchRequest.class, this::fetch));
  }

  private FetchResponse fetch(KafkaCall call, FetchRequest fetch) {
    FetchRequestData request = fetch.data();
    if (!fetch.metadata().isFull()) {
      return FetchResponse.of(new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
    }
    Isolation isolation = request.isolationLevel() == IsolationLevel.READ_COMMITTED.id() ? Isolation.READ_COMMITTED
        : Isolation.READ_UNCOMMITTED;
    List<FetchPosition> positions = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      for (FetchPartition one : topic.partitions()) {
        positions.add(new FetchPosition(topic.topic(), one.partition(), one.fetchOffset(), one.partitionMaxBytes(),
            one.currentLeaderEpoch(), one.lastFetchedEpoch(), isolation));
      }
    }
    int maxBytes = Math.min(request.maxBytes(), MAX_BYTES);
    List<FetchResult> results = recordFacade.forKafkaClient(call.context()).fetch(
        new FetchCommand(positions, maxBytes, Math.min(request.minBytes(), MAX_BYTES),
            Math.min(request.maxWaitMs(), MAX_WAIT_MS), request.rackId(), call.context().listener()),
        call.memory(), call.session().disconnected());

    FetchResponseData response = new FetchResponseData();
    int index = 0;
    for (FetchTopic topic : request.topics()) {
      FetchableTopicResponse ofTopic = new FetchableTopicResponse().setTopic(topic.topic());
      for (FetchPartition one : topic.partitions()) {
        FetchResult result = results.get(index++);
        ofTopic.partitions().add(result(result).setPartitionIndex(one.partition())
            .setAbortedTransactions(isolation == Isolation.READ_COMMITTED ? aborted(result) : null));
      }
      response.responses().add(ofTopic);
    }
    return FetchResponse.of(response);
  }

  private static PartitionData result(FetchResult result) {
    return switch (result) {
      case FetchResult.Ok(ByteBuffer batches, long highWatermark, long lastStable, long logStartOffset, _) ->
          offsets(highWatermark, lastStable, logStartOffset)
              .setRecords(batches.hasRemaining() ? MemoryRecords.readableRecords(batches) : MemoryRecords.EMPTY);
      case FetchResult.Diverged(int epoch, long endOffset, long highWatermark, long lastStable, long logStartOffset) ->
          offsets(highWatermark, lastStable, logStartOffset)
              .setDivergingEpoch(new EpochEndOffset().setEpoch(epoch).setEndOffset(endOffset));
      case FetchResult.Redirected(int brokerId, long highWatermark, long lastStable, long logStartOffset) ->
          offsets(highWatermark, lastStable, logStartOffset).setPreferredReadReplica(brokerId);
      // Java and sarama leave a follower on the error, but franz-go only if the response names another replica.
      case FetchResult.NotLeader(int leaderId) ->
          offsets(-1, -1, -1).setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code()).setPreferredReadReplica(leaderId);
      case FetchResult.Failed(ErrorCode code) -> offsets(-1, -1, -1).setErrorCode(PartitionErrors.of(code).code());
    };
  }

  private static List<FetchResponseData.AbortedTransaction> aborted(FetchResult result) {
    return result instanceof FetchResult.Ok found && !found.aborted().isEmpty()
        ? found.aborted().stream().map(one -> new FetchResponseData.AbortedTransaction()
            .setProducerId(one.producerId()).setFirstOffset(one.firstOffset())).toList()
        : List.of();
  }

  private static PartitionData offsets(long highWatermark, long lastStable, long logStartOffset) {
    return new PartitionData().setHighWatermark(highWatermark).setLastStableOffset(lastStable)
        .setLogStartOffset(logStartOffset).setRecords(MemoryRecords.EMPTY);
  }
}
