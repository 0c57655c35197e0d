package io.ottla.broker.boot;

import org.springframework.context.annotation.Configuration;

/** Spring configuration of the Kafka listeners. */
@Configuration(proxyBeanMethods = false)
class KafkaServerWiring {}
