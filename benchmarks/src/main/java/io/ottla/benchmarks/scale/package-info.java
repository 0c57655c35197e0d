/** Benchmarks that measure how controllers perform with 100,000 partitions. */
@NullMarked
package io.ottla.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
