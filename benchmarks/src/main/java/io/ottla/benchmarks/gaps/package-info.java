/** Closed-loop clients that send one request at a time, and statistics on the gaps between their acknowledgements. */
@NullMarked
package io.ottla.benchmarks.gaps;

import org.jspecify.annotations.NullMarked;
