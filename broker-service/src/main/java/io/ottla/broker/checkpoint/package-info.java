/** Checkpoints of the cluster's state in the bucket, from which a lost cluster is restored. */
@NullMarked
package io.ottla.broker.checkpoint;

import org.jspecify.annotations.NullMarked;
