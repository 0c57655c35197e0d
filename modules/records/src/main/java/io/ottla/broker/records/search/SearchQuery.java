package io.ottla.broker.records.search;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.filter.RecordFilter;
import org.jspecify.annotations.Nullable;

/**
 * Selects the records that a search sends.
 *
 * @param endTime the search of each partition ends before its first record at or after this time, unless it is null
 */
public record SearchQuery(RecordFilter filter, int maxHits, Isolation isolation, OffsetSpec.@Nullable AtTime endTime) {}
