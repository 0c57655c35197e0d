package io.ottla.broker.kafka.api.transaction;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/** The Kafka APIs for producer ids and transactions, with the versions that this broker offers. */
public final class TransactionApis implements KafkaApi.Family {
  private final ProducerHandlers producers;
  private final TransactionAdminHandlers admin;

  /** @param wallClock milliseconds since the epoch */
  public TransactionApis(RecordFacade recordFacade, TransactionFacade transactionFacade, MonotonicClock clock,
      LongSupplier wallClock) {
    this.producers = new ProducerHandlers(recordFacade, transactionFacade, new TransactionErrors(clock));
    this.admin = new TransactionAdminHandlers(transactionFacade, wallClock);
  }

  @Override
  public List<KafkaApi> apis() {
    return List.of(KafkaApi.blocking(ApiKeys.INIT_PRODUCER_ID, 0, 5, InitProducerIdRequest.class, producers::init),
        KafkaApi.blocking(ApiKeys.ADD_PARTITIONS_TO_TXN, 0, 3, AddPartitionsToTxnRequest.class,
            producers::addPartitions),
        KafkaApi.blocking(ApiKeys.ADD_OFFSETS_TO_TXN, 0, 4, AddOffsetsToTxnRequest.class, producers::addOffsets),
        KafkaApi.blocking(ApiKeys.END_TXN, 0, 5, EndTxnRequest.class, producers::end),
        KafkaApi.blocking(ApiKeys.WRITE_TXN_MARKERS, 1, 1, WriteTxnMarkersRequest.class, admin::writeMarkers),
        KafkaApi.blocking(ApiKeys.DESCRIBE_TRANSACTIONS, 0, 0, DescribeTransactionsRequest.class, admin::describe),
        KafkaApi.blocking(ApiKeys.LIST_TRANSACTIONS, 0, 1, ListTransactionsRequest.class, admin::list));
  }

  /** With transaction version 2 (KIP-890), a producer does not add its partitions and groups before it uses them. */
  @Override
  public List<KafkaApi.Feature> features() {
    return List.of(new KafkaApi.Feature("transaction.version", (short) 2,
        Map.of(ApiKeys.PRODUCE, 12, ApiKeys.END_TXN, 5, ApiKeys.TXN_OFFSET_COMMIT, 5)));
  }
}
