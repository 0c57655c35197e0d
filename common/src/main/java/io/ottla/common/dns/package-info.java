/** Lookups of host names that block no caller. */
@NullMarked
package io.ottla.common.dns;

import org.jspecify.annotations.NullMarked;
