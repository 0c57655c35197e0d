/** The error catalogue, independent of any client protocol. */
@NullMarked
package io.ottla.common.error;

import org.jspecify.annotations.NullMarked;
