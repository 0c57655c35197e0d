package io.ottla.broker.boot;

import io.ottla.broker.kafka.api.admin.AdminCalls;
import io.ottla.broker.kafka.api.admin.MetadataApis;
import io.ottla.broker.kafka.api.admin.TopicApis;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Spring configuration of the Kafka APIs for metadata and administration. */
@Configuration(proxyBeanMethods = false)
@Import({AdminCalls.class, MetadataApis.class, TopicApis.class})
class KafkaAdminWiring {}
