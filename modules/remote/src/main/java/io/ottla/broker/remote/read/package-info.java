/** Serves tiered records to consumers through a chunk cache on disk, with prefetching. */
@NullMarked
package io.ottla.broker.remote.read;

import org.jspecify.annotations.NullMarked;
