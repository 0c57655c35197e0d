package io.ottla.broker.gateway.fetch;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * @param topicId which topic was read
 * @param records below the high watermarks; a partition can occur more than once, each time further on
 * @param next where to read on in each partition, in the order of their next turns; one that could not be asked is
 *     where it was
 * @param unavailable the partitions that could not be read now, most often for want of a leader
 * @param lost set when a position is not in its partition's log any more; then there are no records, and {@code next}
 *     goes past what is lost
 */
public record TopicReadResult(UUID topicId, List<PartitionRecords> records, List<ReadPosition> next,
    List<Integer> unavailable, @Nullable OttlaException lost) {}
