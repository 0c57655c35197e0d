package io.ottla.broker.kafka.api.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.transaction.AuthorizedKafkaTransactions;
import io.ottla.broker.transaction.AuthorizedTransactions;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.OttlaException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/** The handlers of DescribeTransactions, ListTransactions and WriteTxnMarkers, which kafka-transactions uses. */
final class TransactionAdminHandlers {
  /** The memory for one id, topic or marker result in a response, without its name. */
  private static final long ENTRY_BYTES = 200;
  private static final long PARTITION_BYTES = 32;
  /** Includes the two states that only Kafka's coordinator has. */
  private static final Set<String> STATES = Stream
      .concat(Stream.of(TransactionState.values()).map(TransactionState::label), Stream.of("Dead", "PrepareEpochFence"))
      .collect(Collectors.toUnmodifiableSet());

  private final TransactionFacade transactionFacade;
  private final LongSupplier wallClock;

  TransactionAdminHandlers(TransactionFacade transactionFacade, LongSupplier wallClock) {
    this.transactionFacade = transactionFacade;
    this.wallClock = wallClock;
  }

  DescribeTransactionsResponse describe(KafkaCall call, DescribeTransactionsRequest request) {
    AuthorizedTransactions transactions = transactionFacade.forClient(call.context());
    DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
    for (String id : new LinkedHashSet<>(request.data().transactionalIds())) {
      var result = new DescribeTransactionsResponseData.TransactionState().setTransactionalId(id);
      call.memory().add(ENTRY_BYTES);
      try {
        AuthorizedTransactions.Details details = transactions.describeLocal(id);
        details.partitions().forEach((topic, numbers) -> {
          call.memory().add(ENTRY_BYTES + topic.length() + PARTITION_BYTES * numbers.size());
          result.topics().add(new DescribeTransactionsResponseData.TopicData().setTopic(topic).setPartitions(numbers));
        });
        TransactionDescription found = details.transaction();
        result.setTransactionState(found.state().label()).setTransactionTimeoutMs(found.timeoutMs())
            .setTransactionStartTimeMs(found.startMs()).setProducerId(found.producer().id())
            .setProducerEpoch(found.producer().epoch());
      } catch (OttlaException e) {
        result.setErrorCode(TransactionErrors.of(e.code(), true).code());
      }
      response.transactionStates().add(result);
    }
    return new DescribeTransactionsResponse(response);
  }

  ListTransactionsResponse list(KafkaCall call, ListTransactionsRequest request) {
    ListTransactionsRequestData data = request.data();
    Set<String> states = new HashSet<>(data.stateFilters());
    Set<Long> producers = new HashSet<>(data.producerIdFilters());
    long nowMs = wallClock.getAsLong();
    ListTransactionsResponseData response = new ListTransactionsResponseData()
        .setUnknownStateFilters(states.stream().filter(state -> !STATES.contains(state)).toList());
    try {
      for (TransactionDescription one : transactionFacade.forClient(call.context())
          .listLocal(data.durationFilter() >= 0)) {
        if ((states.isEmpty() || states.contains(one.state().label()))
            && (producers.isEmpty() || producers.contains(one.producer().id()))
            && (data.durationFilter() < 0 || nowMs - one.startMs() > data.durationFilter())) {
          call.memory().add(ENTRY_BYTES + 2L * one.id().length());
          response.transactionStates().add(new ListTransactionsResponseData.TransactionState()
              .setTransactionalId(one.id()).setProducerId(one.producer().id())
              .setTransactionState(one.state().label()));
        }
      }
    } catch (OttlaException e) {
      // The Admin client retries only this error.
      Errors error = e.code().retriable() ? Errors.COORDINATOR_LOAD_IN_PROGRESS : TransactionErrors.of(e.code(), true);
      return new ListTransactionsResponse(new ListTransactionsResponseData().setErrorCode(error.code()));
    }
    return new ListTransactionsResponse(response);
  }

  WriteTxnMarkersResponse writeMarkers(KafkaCall call, WriteTxnMarkersRequest request) {
    AuthorizedKafkaTransactions transactions = transactionFacade.forKafkaClient(call.context());
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    for (WritableTxnMarker marker : request.data().markers()) {
      WritableTxnMarkerResult ofMarker = new WritableTxnMarkerResult().setProducerId(marker.producerId());
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        call.memory().add(ENTRY_BYTES + PARTITION_BYTES * topic.partitionIndexes().size());
        ofMarker.topics().add(new WritableTxnMarkerTopicResult().setName(topic.name())
            .setPartitions(topic.partitionIndexes().stream().map(number -> new WritableTxnMarkerPartitionResult()
                .setPartitionIndex(number).setErrorCode(write(transactions, marker, topic.name(), number).code()))
                .toList()));
      }
      response.markers().add(ofMarker);
    }
    return new WriteTxnMarkersResponse(response);
  }

  /** Only a coordinator may commit, and coordinators do not use this API. */
  private static Errors write(AuthorizedKafkaTransactions transactions, WritableTxnMarker marker, String topic,
      int partition) {
    if (marker.transactionResult()) {
      return Errors.INVALID_REQUEST;
    }
    try {
      transactions.abortInPartition(topic, partition, new Producer(marker.producerId(), marker.producerEpoch()));
      return Errors.NONE;
    } catch (OttlaException e) {
      return KafkaErrors.of(e.code(), Errors.CLUSTER_AUTHORIZATION_FAILED);
    }
  }
}
