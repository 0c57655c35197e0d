/** Tests of the checkpoints in the bucket. */
@NullMarked
package io.ottla.broker.checkpoint;

import org.jspecify.annotations.NullMarked;
