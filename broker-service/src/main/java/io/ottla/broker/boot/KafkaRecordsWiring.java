package io.ottla.broker.boot;

import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for producing and fetching. */
@Configuration(proxyBeanMethods = false)
class KafkaRecordsWiring {}
