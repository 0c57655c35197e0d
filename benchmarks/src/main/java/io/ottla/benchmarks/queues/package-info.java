/** The workloads for queues and share groups. */
@NullMarked
package io.ottla.benchmarks.queues;

import org.jspecify.annotations.NullMarked;
