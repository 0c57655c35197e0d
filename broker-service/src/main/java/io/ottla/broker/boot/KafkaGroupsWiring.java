package io.ottla.broker.boot;

import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka APIs for consumer groups. */
@Configuration(proxyBeanMethods = false)
class KafkaGroupsWiring {}
