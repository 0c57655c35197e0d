package io.ottla.broker.boot;

import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.group.core.KafkaGroupSettings;
import io.ottla.broker.kafka.api.group.GroupApis;
import io.ottla.broker.queue.QueueAdmins;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.time.MonotonicClock;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for consumer groups and share groups. */
@Configuration(proxyBeanMethods = false)
class KafkaGroupsWiring {
  @Bean
  GroupApis groupApis(GroupFacade groupFacade, TransactionFacade transactionFacade, QueueAdmins queues,
      NodeConfig config) {
    NodeConfig.GroupDefaults groups = config.groups();
    return new GroupApis(groupFacade, transactionFacade, queues,
        new KafkaGroupSettings(groups.initialDelayMs(), groups.minSessionMs(),
            groups.maxSessionMs(), groups.heartbeatMs()),
        MonotonicClock.system());
  }
}
