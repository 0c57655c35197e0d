/** Copies compacted partitions to the bucket, and downloads such copies into restored partitions. */
@NullMarked
package io.ottla.broker.remote.copy;

import org.jspecify.annotations.NullMarked;
