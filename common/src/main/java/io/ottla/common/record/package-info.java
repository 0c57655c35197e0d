/**
 * Records and record batches in Kafka's format v2: their layout, building, reading and validation, and the key hash
 * that selects a partition.
 */
@NullMarked
package io.ottla.common.record;

import org.jspecify.annotations.NullMarked;
