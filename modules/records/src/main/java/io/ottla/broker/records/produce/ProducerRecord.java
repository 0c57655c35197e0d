package io.ottla.broker.records.produce;

import io.ottla.common.record.Header;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record to be produced. The caller must not modify the arrays afterwards.
 *
 * @param partition the target partition, or null to choose it by the key, or randomly if there is no key
 * @param timestamp milliseconds since the epoch, or null for the time of arrival
 * @param value null for a tombstone
 */
public record ProducerRecord(@Nullable Integer partition, @Nullable Long timestamp, byte @Nullable [] key,
    byte @Nullable [] value, List<Header> headers) {}
