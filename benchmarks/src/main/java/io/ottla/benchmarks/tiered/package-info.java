/** The benchmark of tiered storage. */
@NullMarked
package io.ottla.benchmarks.tiered;

import org.jspecify.annotations.NullMarked;
