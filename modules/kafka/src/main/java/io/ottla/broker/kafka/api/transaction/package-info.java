/** The Kafka APIs of transactional producers, and those with which operators inspect and abort transactions. */
@NullMarked
package io.ottla.broker.kafka.api.transaction;

import org.jspecify.annotations.NullMarked;
