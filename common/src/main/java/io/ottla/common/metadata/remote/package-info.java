/** The committed state of the records that partitions keep in the bucket of tiered storage. */
@NullMarked
package io.ottla.common.metadata.remote;

import org.jspecify.annotations.NullMarked;
