/** The deduplication state of a log: the idempotency keys and producer sessions of its guarded batches. */
@NullMarked
package io.ottla.broker.log.guard;

import org.jspecify.annotations.NullMarked;
