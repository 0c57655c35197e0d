/** Benchmarks that measure how long a client waits when a leader fails. */
@NullMarked
package io.ottla.benchmarks.failover;

import org.jspecify.annotations.NullMarked;
