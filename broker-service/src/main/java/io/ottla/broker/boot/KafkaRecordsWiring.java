package io.ottla.broker.boot;

import io.ottla.broker.gateway.ClientGateways;
import io.ottla.broker.kafka.api.records.FetchApi;
import io.ottla.broker.kafka.api.records.LogApis;
import io.ottla.broker.kafka.api.records.ProduceApis;
import io.ottla.broker.kafka.api.transaction.TransactionApis;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for producing, fetching and transactions. */
@Configuration(proxyBeanMethods = false)
class KafkaRecordsWiring {
  @Bean
  ProduceApis kafkaProduceApis(ClientGateways gateways) {
    return new ProduceApis(gateways);
  }

  @Bean
  FetchApi kafkaFetchApi(ClientGateways gateways) {
    return new FetchApi(gateways);
  }

  @Bean
  LogApis kafkaLogApis(ClientGateways gateways) {
    return new LogApis(gateways);
  }

  @Bean
  TransactionApis kafkaTransactionApis(ClientGateways gateways, BrokerView view, MonotonicClock clock,
      NodeFaults faults) {
    return new TransactionApis(gateways, view, clock, faults::wallMs);
  }
}
