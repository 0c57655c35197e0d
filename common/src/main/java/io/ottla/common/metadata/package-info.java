/** The cluster metadata: its records, its immutable images, and the single code path that applies records to images. */
@NullMarked
package io.ottla.common.metadata;

import org.jspecify.annotations.NullMarked;
