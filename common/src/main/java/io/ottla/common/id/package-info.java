/** Partition identifiers. */
@NullMarked
package io.ottla.common.id;

import org.jspecify.annotations.NullMarked;
