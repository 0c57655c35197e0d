/** The handlers of Kafka's APIs for consumer groups and their offsets. */
@NullMarked
package io.ottla.broker.kafka.api.group;

import org.jspecify.annotations.NullMarked;
