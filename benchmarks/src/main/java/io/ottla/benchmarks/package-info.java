/** Benchmarks that run against a live cluster and measure, for example, failover times as clients observe them. */
@NullMarked
package io.ottla.benchmarks;

import org.jspecify.annotations.NullMarked;
