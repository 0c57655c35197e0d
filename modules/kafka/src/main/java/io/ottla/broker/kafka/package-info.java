/** The listener for the Kafka protocol: connections, framing, TLS and SASL. */
@NullMarked
package io.ottla.broker.kafka;

import org.jspecify.annotations.NullMarked;
