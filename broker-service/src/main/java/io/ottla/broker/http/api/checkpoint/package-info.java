/** The routes that read checkpoints from the bucket. */
@NullMarked
package io.ottla.broker.http.api.checkpoint;

import org.jspecify.annotations.NullMarked;
