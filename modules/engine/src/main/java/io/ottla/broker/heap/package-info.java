/** The heap plan: every share of the heap, and the total that they are charged to. */
@NullMarked
package io.ottla.broker.heap;

import org.jspecify.annotations.NullMarked;
