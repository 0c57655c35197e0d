package io.ottla.broker.kafka.api.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddOffsetsToTxnResponse;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;

/** The handlers of InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn. */
final class ProducerHandlers {
  private static final int FIRST_INIT_VERSION_WITH_FENCED = 4;
  private static final int FIRST_VERSION_WITH_FENCED = 2;
  private static final int LAST_END_VERSION_OF_KAFKAJS = 1;
  private static final int FIRST_END_VERSION_WITH_NEW_EPOCH = 5;
  private static final long PARTITION_BYTES = 200;

  private final RecordFacade recordFacade;
  private final TransactionFacade transactionFacade;
  private final TransactionErrors errors;

  ProducerHandlers(RecordFacade recordFacade, TransactionFacade transactionFacade, TransactionErrors errors) {
    this.recordFacade = recordFacade;
    this.transactionFacade = transactionFacade;
    this.errors = errors;
  }

  InitProducerIdResponse init(KafkaCall call, InitProducerIdRequest request) {
    var data = request.data();
    String id = data.transactionalId();
    if (id == null) {
      return initIdempotent(call);
    }
    if ((data.producerId() == -1) != (data.producerEpoch() == -1)) {
      return noProducer(Errors.INVALID_REQUEST);
    }
    try {
      Producer producer = transactionFacade.forKafkaClient(call.context()).init(id, data.transactionTimeoutMs(),
          data.producerId() == -1 ? null : new Producer(data.producerId(), data.producerEpoch()));
      return new InitProducerIdResponse(
          new InitProducerIdResponseData().setProducerId(producer.id()).setProducerEpoch(producer.epoch()));
    } catch (OttlaException e) {
      return noProducer(errors.of(id, e, call.version() >= FIRST_INIT_VERSION_WITH_FENCED));
    }
  }

  private InitProducerIdResponse initIdempotent(KafkaCall call) {
    try {
      OptionalLong id = recordFacade.forKafkaClient(call.context()).newProducerId();
      return id.isEmpty() ? noProducer(Errors.COORDINATOR_LOAD_IN_PROGRESS)
          : new InitProducerIdResponse(new InitProducerIdResponseData().setProducerId(id.getAsLong()));
    } catch (OttlaException e) {
      return noProducer(e.code().retriable() ? Errors.COORDINATOR_LOAD_IN_PROGRESS
          : KafkaErrors.of(e.code(), Errors.CLUSTER_AUTHORIZATION_FAILED));
    }
  }

  private static InitProducerIdResponse noProducer(Errors error) {
    return new InitProducerIdResponse(
        new InitProducerIdResponseData().setErrorCode(error.code()).setProducerId(-1).setProducerEpoch((short) -1));
  }

  AddPartitionsToTxnResponse addPartitions(KafkaCall call, AddPartitionsToTxnRequest request) {
    AddPartitionsToTxnRequestData data = request.data();
    // The response's hash tables are very slow for equal keys, so each partition is reported once.
    Map<String, Set<Integer>> partitions = new LinkedHashMap<>();
    data.v3AndBelowTopics().forEach(topic -> {
      call.memory().add(PARTITION_BYTES * topic.partitions().size());
      partitions.computeIfAbsent(topic.name(), _ -> new LinkedHashSet<>()).addAll(topic.partitions());
    });
    Function<TopicPartition, Errors> results = addPartitions(call, data, partitions);
    AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
    partitions.forEach((name, numbers) -> {
      AddPartitionsToTxnTopicResult ofTopic = new AddPartitionsToTxnTopicResult().setName(name);
      numbers.forEach(number -> ofTopic.resultsByPartition().add(new AddPartitionsToTxnPartitionResult()
          .setPartitionIndex(number).setPartitionErrorCode(results.apply(new TopicPartition(name, number)).code())));
      response.resultsByTopicV3AndBelow().add(ofTopic);
    });
    return new AddPartitionsToTxnResponse(response);
  }

  private Function<TopicPartition, Errors> addPartitions(KafkaCall call, AddPartitionsToTxnRequestData data,
      Map<String, Set<Integer>> partitions) {
    String id = data.v3AndBelowTransactionalId();
    try {
      Map<TopicPartition, ErrorCode> rejected = transactionFacade.forKafkaClient(call.context()).addPartitions(id,
          new Producer(data.v3AndBelowProducerId(), data.v3AndBelowProducerEpoch()), partitions, call.origin());
      Errors others = rejected.isEmpty() ? Errors.NONE : Errors.OPERATION_NOT_ATTEMPTED;
      return partition -> rejected.containsKey(partition)
          ? KafkaErrors.of(rejected.get(partition), Errors.TOPIC_AUTHORIZATION_FAILED)
          : others;
    } catch (OttlaException e) {
      Errors error = errors.of(id, e, call.version() >= FIRST_VERSION_WITH_FENCED);
      return _ -> error;
    }
  }

  AddOffsetsToTxnResponse addOffsets(KafkaCall call, AddOffsetsToTxnRequest request) {
    AddOffsetsToTxnRequestData data = request.data();
    Errors error;
    try {
      boolean allowed = transactionFacade.forKafkaClient(call.context()).addGroup(data.transactionalId(),
          new Producer(data.producerId(), data.producerEpoch()), data.groupId(), call.origin());
      error = allowed ? Errors.NONE : Errors.GROUP_AUTHORIZATION_FAILED;
    } catch (OttlaException e) {
      error = errors.of(data.transactionalId(), e, call.version() >= FIRST_VERSION_WITH_FENCED);
    }
    return new AddOffsetsToTxnResponse(new AddOffsetsToTxnResponseData().setErrorCode(error.code()));
  }

  EndTxnResponse end(KafkaCall call, EndTxnRequest request) {
    EndTxnRequestData data = request.data();
    EndTxnResponseData response = new EndTxnResponseData();
    RequestOrigin origin = call.origin();
    try {
      Producer next = transactionFacade.forKafkaClient(call.context()).end(data.transactionalId(),
          new Producer(data.producerId(), data.producerEpoch()), data.committed(),
          call.version() >= FIRST_END_VERSION_WITH_NEW_EPOCH,
          origin != null && mayBeKafkaJs(call, origin) ? origin.asRecent() : origin);
      response.setProducerId(next.id()).setProducerEpoch(next.epoch());
    } catch (OttlaException e) {
      response.setErrorCode(errors.of(data.transactionalId(), e, call.version() >= FIRST_VERSION_WITH_FENCED).code());
    }
    return new EndTxnResponse(response);
  }

  /**
   * kafkajs sends each EndTxn once, and starts no further transaction unless it succeeds. Its request is therefore
   * never a delayed copy, and a retriable error would fail the transaction. Unlike the Java client and
   * librdkafka, it sends ApiVersions only on its first connection, where only the client id can identify it.
   */
  private static boolean mayBeKafkaJs(KafkaCall call, RequestOrigin origin) {
    return call.version() <= LAST_END_VERSION_OF_KAFKAJS && !call.session().producerConnection().hasLibraryName()
        && (origin.handshakeMs() == RequestOrigin.NO_HANDSHAKE
            || call.clientId().toLowerCase(Locale.ROOT).contains("kafkajs"));
  }
}
