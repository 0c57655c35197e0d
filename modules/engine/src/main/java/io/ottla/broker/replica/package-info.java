/**
 * The replication protocol of one partition as a pure state machine: the leader and follower roles, follower progress,
 * the high watermark and the ISR. The time is passed as an argument, and the cluster state is accessed through
 * {@link io.ottla.broker.replica.port}. This package starts no threads; callers must hold the partition's lock.
 */
@NullMarked
package io.ottla.broker.replica;

import org.jspecify.annotations.NullMarked;
