package io.ottla.broker.boot;

import io.ottla.broker.kafka.KafkaServer;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import java.io.IOException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka listeners. */
@Configuration(proxyBeanMethods = false)
class KafkaServerWiring {
  @Bean
  KafkaServer kafkaServer(NodeConfig config, ObjectProvider<KafkaApi.Family> families, BrokerView view,
      Authenticator authenticator, Admission admission, MemoryBudget memory) throws IOException {
    return new KafkaServer(config.kafkaListeners(), families.stream().toList(), view, authenticator, admission, memory);
  }
}
