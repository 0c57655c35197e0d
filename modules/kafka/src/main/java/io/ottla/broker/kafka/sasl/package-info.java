/** Authentication of Kafka connections: the SASL exchange and its mechanisms. */
@NullMarked
package io.ottla.broker.kafka.sasl;

import org.jspecify.annotations.NullMarked;
