/** The requests and responses exchanged between nodes. These records have no behaviour other than validation. */
@NullMarked
package io.ottla.common.wire;

import org.jspecify.annotations.NullMarked;
