/**
 * The coordinators of consumer groups on this broker: one {@link io.ottla.broker.coordinator.CoordinatorShard} for each
 * partition of the offsets topic that it leads. They bring the pure core of {@code broker.group} together with logs,
 * metadata and time.
 */
@NullMarked
package io.ottla.broker.coordinator;

import org.jspecify.annotations.NullMarked;
