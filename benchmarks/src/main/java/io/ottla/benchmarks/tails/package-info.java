/** The benchmark of live tails. */
@NullMarked
package io.ottla.benchmarks.tails;

import org.jspecify.annotations.NullMarked;
