/** Opens the data directories that released builds have written. */
@NullMarked
package io.ottla.cluster.stored;

import org.jspecify.annotations.NullMarked;
