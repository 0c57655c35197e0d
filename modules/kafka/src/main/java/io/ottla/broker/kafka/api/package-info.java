/** The handlers of the Kafka protocol, which translate requests into operations of the application layer. */
@NullMarked
package io.ottla.broker.kafka.api;

import org.jspecify.annotations.NullMarked;
