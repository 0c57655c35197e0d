/** Tiered storage in the fault run. */
@NullMarked
package io.ottla.cluster.faults.tiered;

import org.jspecify.annotations.NullMarked;
