/**
 * The log of one partition: segments of record batches, their indexes, the leader epochs, and recovery. This package is
 * pure: it accesses files only through {@link io.ottla.broker.log.port}, receives the time as an argument, and starts
 * no threads.
 */
@NullMarked
package io.ottla.broker.log;

import org.jspecify.annotations.NullMarked;
