package io.ottla.broker.records.direct;

import io.ottla.broker.partition.FetchPosition;
import java.util.List;

/**
 * A consumer's fetch from partitions of any topics.
 *
 * @param positions the partitions, in the order in which they fill the response
 * @param maxBytes the size limit for all partitions together
 * @param minBytes the fetch waits until this many bytes are available in all partitions together
 * @param rack the consumer's {@code client.rack}, or an empty string
 * @param listener the listener that received the fetch
 */
public record FetchCommand(List<FetchPosition> positions, int maxBytes, int minBytes, int maxWaitMs, String rack,
    String listener) {}
