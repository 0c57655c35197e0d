/** Seed selection for the simulations of all modules. It is in this module because all of them depend on it. */
@NullMarked
package io.ottla.seeds;

import org.jspecify.annotations.NullMarked;
