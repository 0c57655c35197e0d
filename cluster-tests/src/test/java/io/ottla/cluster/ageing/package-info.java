/** The test that a node's resource use depends on its live data, not on its age. */
@NullMarked
package io.ottla.cluster.ageing;

import org.jspecify.annotations.NullMarked;
