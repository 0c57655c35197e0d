/** An abstraction over random numbers, so that a seed fully determines a simulation. */
@NullMarked
package io.ottla.common.random;

import org.jspecify.annotations.NullMarked;
