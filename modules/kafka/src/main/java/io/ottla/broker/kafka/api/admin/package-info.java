/** The handlers of the Kafka APIs for metadata and administration. */
@NullMarked
package io.ottla.broker.kafka.api.admin;

import org.jspecify.annotations.NullMarked;
