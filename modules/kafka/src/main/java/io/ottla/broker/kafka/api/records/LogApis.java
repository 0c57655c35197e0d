package io.ottla.broker.kafka.api.records;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.partition.OffsetQuery;
import io.ottla.broker.records.AuthorizedPartitions;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.direct.ActiveProducer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.jspecify.annotations.Nullable;

/** The handlers of ListOffsets, OffsetForLeaderEpoch, DeleteRecords and DescribeProducers. */
public final class LogApis implements KafkaApi.Family {
  /** The memory for one producer in a DescribeProducers response, as objects and serialized. */
  private static final long PRODUCER_BYTES = 160;
  private static final long MAX_DELETION_WAIT_MS = 60_000;
  /** Each deletion flushes several files. One request takes at most half of a log directory's permits for writes. */
  private static final int CONCURRENT_DELETIONS = 16;

  private final RecordFacade recordFacade;

  public LogApis(RecordFacade recordFacade) {
    this.recordFacade = recordFacade;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.LIST_OFFSETS, 1, 11, ListOffsetsRequest.class, this::listOffsets),
        KafkaApi.blocking(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 2, 4, OffsetsForLeaderEpochRequest.class, this::epochEnds),
        KafkaApi.blocking(ApiKeys.DELETE_RECORDS, 0, 2, DeleteRecordsRequest.class, this::deleteRecords),
        KafkaApi.blocking(ApiKeys.DESCRIBE_PRODUCERS, 0, 0, DescribeProducersRequest.class, this::describeProducers));
  }

  private ListOffsetsResponse listOffsets(KafkaCall call, ListOffsetsRequest request) {
    AuthorizedPartitions partitions = recordFacade.forKafkaClient(call.context());
    short version = call.version();
    boolean readCommitted = request.isolationLevel() == IsolationLevel.READ_COMMITTED;
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    RemoteLookups lookups = new RemoteLookups();
    for (ListOffsetsTopic topic : request.topics()) {
      ListOffsetsTopicResponse ofTopic = new ListOffsetsTopicResponse().setName(topic.name());
      for (ListOffsetsPartition one : topic.partitions()) {
        ListOffsetsPartitionResponse result =
            new ListOffsetsPartitionResponse().setPartitionIndex(one.partitionIndex());
        ofTopic.partitions().add(result);
        OffsetQuery query = query(one.timestamp(), version);
        if (request.duplicatePartitions().contains(new TopicPartition(topic.name(), one.partitionIndex()))) {
          result.setErrorCode(Errors.INVALID_REQUEST.code());
        } else if (query == null) {
          result.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        } else {
          lookups.run(() -> partitions
              .lookUp(topic.name(), one.partitionIndex(), query, one.currentLeaderEpoch(), readCommitted)
              .ifPresent(found -> result.setOffset(found.offset()).setTimestamp(found.timestamp())
                  .setLeaderEpoch(version >= 4 ? found.leaderEpoch() : -1)),
              // OFFSET_NOT_AVAILABLE was introduced with version 5.
              code -> result.setErrorCode(code == ErrorCode.OFFSET_NOT_AVAILABLE && version < 5
                  ? Errors.LEADER_NOT_AVAILABLE.code()
                  : PartitionErrors.of(code).code()));
        }
      }
      response.topics().add(ofTopic);
    }
    lookups.finish(request.timeoutMs());
    return new ListOffsetsResponse(response);
  }

  /** Returns the query for a timestamp, or null if the timestamp is a special value that the version does not have. */
  private static @Nullable OffsetQuery query(long timestamp, short version) {
    if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
      return new OffsetQuery.Earliest();
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return new OffsetQuery.Latest();
    }
    if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP && version >= 7) {
      return new OffsetQuery.MaxTimestamp();
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP && version >= 8) {
      return new OffsetQuery.EarliestLocal();
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP && version >= 9) {
      return new OffsetQuery.LastUploaded();
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP && version >= 11) {
      return new OffsetQuery.FirstToUpload();
    }
    return timestamp < 0 ? null : new OffsetQuery.AtTime(timestamp);
  }

  private OffsetsForLeaderEpochResponse epochEnds(KafkaCall call, OffsetsForLeaderEpochRequest request) {
    AuthorizedPartitions partitions = recordFacade.forKafkaClient(call.context());
    OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
    RemoteLookups lookups = new RemoteLookups();
    for (OffsetForLeaderTopic topic : request.data().topics()) {
      OffsetForLeaderTopicResult ofTopic = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      for (OffsetForLeaderPartition one : topic.partitions()) {
        EpochEndOffset result = new EpochEndOffset().setPartition(one.partition());
        lookups.run(
            () -> partitions.endOfEpoch(topic.topic(), one.partition(), one.leaderEpoch(), one.currentLeaderEpoch())
                .ifPresent(end -> result.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.offset())),
            code -> result.setErrorCode(PartitionErrors.of(code).code()));
        ofTopic.partitions().add(result);
      }
      response.topics().add(ofTopic);
    }
    lookups.finish(0);
    return new OffsetsForLeaderEpochResponse(response);
  }

  private DeleteRecordsResponse deleteRecords(KafkaCall call, DeleteRecordsRequest request) {
    AuthorizedPartitions partitions = recordFacade.forKafkaClient(call.context());
    DeleteRecordsResponseData response = new DeleteRecordsResponseData();
    long timeoutMs = Math.clamp(request.data().timeoutMs(), 0, MAX_DELETION_WAIT_MS);
    List<Supplier<Runnable>> starts = new ArrayList<>();
    for (DeleteRecordsTopic topic : request.data().topics()) {
      DeleteRecordsTopicResult ofTopic = new DeleteRecordsTopicResult().setName(topic.name());
      // As in Kafka, the last entry of a partition applies. The response's hash table is very slow for equal keys.
      Map<Integer, DeleteRecordsPartition> distinct = new LinkedHashMap<>();
      topic.partitions().forEach(one -> distinct.put(one.partitionIndex(), one));
      for (DeleteRecordsPartition one : distinct.values()) {
        DeleteRecordsPartitionResult result =
            new DeleteRecordsPartitionResult().setPartitionIndex(one.partitionIndex());
        try {
          Supplier<CompletableFuture<Long>> deletion =
              partitions.prepareDeletion(topic.name(), one.partitionIndex(), one.offset(), timeoutMs);
          starts.add(() -> startDeletion(deletion, result));
        } catch (OttlaException e) {
          failDeletion(result, e);
        }
        ofTopic.partitions().add(result);
      }
      response.topics().add(ofTopic);
    }
    List<Runnable> waits =
        starts.stream().gather(Gatherers.mapConcurrent(CONCURRENT_DELETIONS, Supplier::get)).toList();
    waits.forEach(Runnable::run);
    return new DeleteRecordsResponse(response);
  }

  /** Deletes the leader's records, and returns the action that waits for the followers and sets the result. */
  private static Runnable startDeletion(Supplier<CompletableFuture<Long>> deletion,
      DeleteRecordsPartitionResult result) {
    try {
      CompletableFuture<Long> deleted = deletion.get();
      return () -> awaitDeletion(deleted, result);
    } catch (OttlaException e) {
      failDeletion(result, e);
      return () -> {};
    }
  }

  private static void awaitDeletion(CompletableFuture<Long> deleted, DeleteRecordsPartitionResult result) {
    try {
      result.setLowWatermark(deleted.join());
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof OttlaException failure)) {
        throw e;
      }
      failDeletion(result, failure);
    }
  }

  private static void failDeletion(DeleteRecordsPartitionResult result, OttlaException failure) {
    result.setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK)
        .setErrorCode(PartitionErrors.of(failure.code()).code());
  }

  private DescribeProducersResponse describeProducers(KafkaCall call, DescribeProducersRequest request) {
    AuthorizedPartitions partitions = recordFacade.forKafkaClient(call.context());
    DescribeProducersResponseData response = new DescribeProducersResponseData();
    for (TopicRequest topic : request.data().topics()) {
      TopicResponse ofTopic = new TopicResponse().setName(topic.name());
      for (int partition : topic.partitionIndexes()) {
        PartitionResponse result = new PartitionResponse().setPartitionIndex(partition);
        try {
          List<ActiveProducer> producers = partitions.producers(topic.name(), partition);
          call.memory().add(PRODUCER_BYTES * producers.size());
          producers.forEach(one -> result.activeProducers()
              .add(new ProducerState().setProducerId(one.id()).setProducerEpoch(one.epoch())
                  .setCoordinatorEpoch(one.coordinatorEpoch()).setCurrentTxnStartOffset(one.openOffset())
                  .setLastSequence(one.lastSequence()).setLastTimestamp(one.lastTimestamp())));
        } catch (OttlaException e) {
          result.setErrorCode(PartitionErrors.of(e.code()).code());
        }
        ofTopic.partitions().add(result);
      }
      response.topics().add(ofTopic);
    }
    return new DescribeProducersResponse(response);
  }
}
