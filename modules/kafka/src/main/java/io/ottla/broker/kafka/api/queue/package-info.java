/** The Kafka APIs with which share consumers fetch and acknowledge the records of queues. */
@NullMarked
package io.ottla.broker.kafka.api.queue;

import org.jspecify.annotations.NullMarked;
