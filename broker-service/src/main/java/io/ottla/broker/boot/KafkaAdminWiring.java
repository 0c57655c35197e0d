package io.ottla.broker.boot;

import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for metadata and administration. */
@Configuration(proxyBeanMethods = false)
class KafkaAdminWiring {}
