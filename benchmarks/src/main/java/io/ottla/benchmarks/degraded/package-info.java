/** The benchmark of a broker that is alive, but does not work. */
@NullMarked
package io.ottla.benchmarks.degraded;

import org.jspecify.annotations.NullMarked;
