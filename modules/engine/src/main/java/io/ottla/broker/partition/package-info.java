/**
 * The local replica of a partition: its log and role, the handling of appends, reads and fetches, and its delayed
 * operations.
 */
@NullMarked
package io.ottla.broker.partition;

import org.jspecify.annotations.NullMarked;
