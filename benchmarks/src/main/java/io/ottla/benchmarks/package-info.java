/** The benchmark program, which {@code benchmarks/run} starts. */
@NullMarked
package io.ottla.benchmarks;

import org.jspecify.annotations.NullMarked;
