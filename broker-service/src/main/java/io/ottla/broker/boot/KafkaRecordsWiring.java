package io.ottla.broker.boot;

import io.ottla.broker.kafka.api.records.FetchApi;
import io.ottla.broker.kafka.api.records.LogApis;
import io.ottla.broker.kafka.api.records.ProduceApis;
import io.ottla.broker.kafka.api.transaction.TransactionApis;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for producing, fetching and transactions. */
@Configuration(proxyBeanMethods = false)
class KafkaRecordsWiring {
  @Bean
  ProduceApis kafkaProduceApis(RecordFacade records) {
    return new ProduceApis(records);
  }

  @Bean
  FetchApi kafkaFetchApi(RecordFacade records) {
    return new FetchApi(records);
  }

  @Bean
  LogApis kafkaLogApis(RecordFacade records) {
    return new LogApis(records);
  }

  @Bean
  TransactionApis kafkaTransactionApis(RecordFacade records, TransactionFacade transactions, MonotonicClock clock,
      NodeFaults faults) {
    return new TransactionApis(records, transactions, clock, faults::wallMs);
  }
}
