/** The options, the shared clusters and the alternating rounds that all workloads use. */
@NullMarked
package io.ottla.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
