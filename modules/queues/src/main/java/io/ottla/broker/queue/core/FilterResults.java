package io.ottla.broker.queue.core;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The results of a queue's filter for the records that one read has found in a partition. A record below
 * {@code untested} matches unless it is listed.
 *
 * @param filter the filter that was evaluated, or null if the queue had none
 * @param misses the offsets of the records that do not match
 * @param errors by offset, why the filter cannot be evaluated for a record
 * @param untested the offset of the first record without a result, or {@link Long#MAX_VALUE}
 */
public record FilterResults(@Nullable String filter, Set<Long> misses, Map<Long, String> errors, long untested) {
  public static final FilterResults UNFILTERED = none(null);

  /** Returns the results for a partition in which the read has found no records. */
  public static FilterResults none(@Nullable String filter) {
    return new FilterResults(filter, Set.of(), Map.of(), Long.MAX_VALUE);
  }

  boolean isMiss(long offset) {
    return !misses.isEmpty() && misses.contains(offset);
  }

  @Nullable
  String error(long offset) {
    return errors.isEmpty() ? null : errors.get(offset);
  }
}
