package io.ottla.broker.boot;

import io.ottla.broker.admin.StatusAdmin;
import io.ottla.broker.kafka.api.admin.AclApis;
import io.ottla.broker.kafka.api.admin.AdminCalls;
import io.ottla.broker.kafka.api.admin.ClusterApis;
import io.ottla.broker.kafka.api.admin.ConfigApis;
import io.ottla.broker.kafka.api.admin.ConfigResourcesApi;
import io.ottla.broker.kafka.api.admin.LogDirApis;
import io.ottla.broker.kafka.api.admin.MetadataApis;
import io.ottla.broker.kafka.api.admin.PartitionApis;
import io.ottla.broker.kafka.api.admin.QuotaApis;
import io.ottla.broker.kafka.api.admin.ReportedConfigs;
import io.ottla.broker.kafka.api.admin.ScramApis;
import io.ottla.broker.kafka.api.admin.TopicApis;
import io.ottla.broker.kafka.api.admin.TopicPartitionsApi;
import io.ottla.broker.queue.QueueAdmins;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the Kafka APIs for metadata and administration. */
@Configuration(proxyBeanMethods = false)
@Import({AdminCalls.class, MetadataApis.class, TopicApis.class, ConfigApis.class, AclApis.class, QuotaApis.class,
    PartitionApis.class, LogDirApis.class, ClusterApis.class, ScramApis.class, ReportedConfigs.class,
    TopicPartitionsApi.class, ConfigResourcesApi.class})
class KafkaAdminWiring {
  @Bean
  StatusAdmin.Sources statusSources(BrokerNode node) {
    return new StatusAdmin.Sources(node::logDirReports, node::quorumStatus);
  }

  @Bean
  TopicApis.PartitionPolicy partitionPolicy(QueueAdmins queues) {
    return (context, topic, total) -> queues.forClient(context).keyOrderGuard().requireDrained(topic, total);
  }
}
