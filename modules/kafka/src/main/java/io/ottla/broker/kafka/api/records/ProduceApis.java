package io.ottla.broker.kafka.api.records;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.records.AuthorizedPartitions;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.records.direct.PartitionBatch;
import io.ottla.broker.records.direct.ProduceQueue;
import io.ottla.broker.records.direct.ProduceTransaction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.RecordError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponseCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/** The handler of Produce. */
public final class ProduceApis implements KafkaApi.Family {
  private static final int FIRST_VERSION_WITH_ZSTD = 7;
  private static final int FIRST_VERSION_THAT_ADDS_PARTITIONS = 12;
  /** Kafka ignores the timeout unless acks=all, so clients may send 0, but Ottla still waits for its flush. */
  private static final int MIN_FLUSH_TIMEOUT_MS = 30_000;

  private final RecordFacade recordFacade;

  public ProduceApis(RecordFacade recordFacade) {
    this.recordFacade = recordFacade;
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.pipelined(ApiKeys.PRODUCE, 3, 12, ProduceRequest.class, this::produce));
  }

  private CompletableFuture<ProduceResponse> produce(KafkaCall call, ProduceRequest request) {

    int acks = request.acks();
    if (acks < -1 || acks > 1) {
      return rejectAll(request, Errors.INVALID_REQUIRED_ACKS, "acks must be 0, 1 or -1 (all), but is " + acks + ".");
    }
    List<PartitionBatch> batches = new ArrayList<>();
    for (TopicProduceData topic : request.data().topicData()) {
      for (PartitionProduceData partition : topic.partitionData()) {
        batches.add(new PartitionBatch(topic.name(), partition.index(),
            partition.records() instanceof MemoryRecords records ? records.buffer() : ByteBuffer.allocate(0)));
      }
    }
    short version = call.version();
    int timeoutMs = acks == -1 ? request.timeout() : Math.max(request.timeout(), MIN_FLUSH_TIMEOUT_MS);
    AuthorizedPartitions partitions = recordFacade.forKafkaClient(call.context());
    ProduceQueue queue =
        call.session().state(ProduceQueue.class, () -> partitions.newProduceQueue(call.session().producerConnection()));
    int clientTimeoutMs = acks == 1 && request.timeout() > 0 ? request.timeout() : timeoutMs;
    var options = new DirectPartition.AppendOptions(acks, timeoutMs, call.memory(), clientTimeoutMs);
    Consumer<PartitionBatch> check = batch -> checkCodec(batch, version);
    CompletableFuture<List<AppendOutcome>> appended;
    if (request.transactionalId() == null) {
      appended = partitions.produce(queue, batches, options, check);
    } else {
      boolean addsPartitions = version >= FIRST_VERSION_THAT_ADDS_PARTITIONS;
      var transaction = new ProduceTransaction(request.transactionalId(), addsPartitions,
          !addsPartitions && !call.session().producerConnection().hasLibraryName());
      try {
        appended = partitions.produce(queue, batches, options, transaction, check);
      } catch (OttlaException denied) {
        return CompletableFuture.completedFuture(response(request, _ -> transactionDenied()));
      }
    }
    return appended.thenApply(outcomes -> response(request,
        i -> partitions.isTransactionDenied() && isDenied(outcomes.get(i)) ? transactionDenied()
            : result(outcomes.get(i), version)));
  }

  private static boolean isDenied(AppendOutcome outcome) {
    return outcome instanceof AppendOutcome.Failed failed && failed.code() == ErrorCode.NOT_AUTHORIZED;
  }

  private static PartitionProduceResponse transactionDenied() {
    return failure(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
        "The ACLs do not allow WRITE on the transactional id.");
  }

  private static void checkCodec(PartitionBatch batch, short version) {
    if (version < FIRST_VERSION_WITH_ZSTD && BatchFormat.compression(batch.batch()) == Compression.ZSTD) {
      throw new OttlaException(ErrorCode.UNSUPPORTED_COMPRESSION, "zstd requires Produce version 7 or newer.");
    }
  }

  private static CompletableFuture<ProduceResponse> rejectAll(ProduceRequest request, Errors error, String message) {
    return CompletableFuture.completedFuture(response(request, _ -> failure(error, message)));
  }

  /** @param results returns the result for a batch, given its index among all batches of the request */
  private static ProduceResponse response(ProduceRequest request, IntFunction<PartitionProduceResponse> results) {
    // This runs on a thread that serves all producers, and the library's hash table is very slow for colliding names.
    // The table is only iterated, so it gets a size at which it never grows, and placeholders as keys.
    ProduceResponseData response = new ProduceResponseData()
        .setResponses(new TopicProduceResponseCollection(request.data().topicData().size() + 1));
    int index = 0;
    for (TopicProduceData topic : request.data().topicData()) {
      TopicProduceResponse ofTopic =
          new TopicProduceResponse().setName(Integer.toHexString(response.responses().size() * 0x9E3779B9));
      response.responses().add(ofTopic);
      ofTopic.setName(topic.name());
      for (PartitionProduceData partition : topic.partitionData()) {
        ofTopic.partitionResponses().add(results.apply(index++).setIndex(partition.index()));
      }
    }
    return new ProduceResponse(response);
  }

  private static PartitionProduceResponse result(AppendOutcome outcome, short version) {
    return switch (outcome) {
      case AppendOutcome.Ok(long baseOffset, int _, long logStartOffset, AssignedTimestamp time) ->
          new PartitionProduceResponse().setBaseOffset(baseOffset).setLogStartOffset(logStartOffset)
              .setLogAppendTimeMs(time != null && time.toAll() ? time.ms() : -1);
      case AppendOutcome.Failed(ErrorCode code, String message, List<RecordError> records) ->
          failure(PartitionErrors.ofProduce(code, version), message).setRecordErrors(records.stream()
              .map(one -> new BatchIndexAndErrorMessage().setBatchIndex(one.index())
                  .setBatchIndexErrorMessage(one.message()))
              .toList());
    };
  }

  private static PartitionProduceResponse failure(Errors error, String message) {
    return new PartitionProduceResponse().setBaseOffset(-1).setErrorCode(error.code()).setErrorMessage(message);
  }
}
