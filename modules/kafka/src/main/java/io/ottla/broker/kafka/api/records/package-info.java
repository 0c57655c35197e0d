/** The Kafka APIs that produce, fetch, look up and delete records. */
@NullMarked
package io.ottla.broker.kafka.api.records;

import org.jspecify.annotations.NullMarked;
