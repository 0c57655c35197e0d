/** Fills every share of a broker's heap plan. */
@NullMarked
package io.ottla.cluster.heap;

import org.jspecify.annotations.NullMarked;
