/** The produce path: partitioning, batching, and idempotent delivery to the leader of each partition. */
@NullMarked
package io.ottla.broker.records.produce;

import org.jspecify.annotations.NullMarked;
