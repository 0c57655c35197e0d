/**
 * The consumer group coordinators on this broker: one {@link io.ottla.broker.coordinator.CoordinatorShard} for each
 * partition of the offsets topic that the broker leads. They connect the pure state machine in {@code broker.group} to
 * the logs, the metadata and the clock.
 */
@NullMarked
package io.ottla.broker.coordinator;

import org.jspecify.annotations.NullMarked;
