package io.ottla.broker.gateway.fetch;

import io.ottla.common.record.Record;
import java.util.List;
import java.util.UUID;

/**
 * The result of reading one partition.
 *
 * @param records committed records, in offset order
 * @param nextOffset the offset at which the next read continues
 * @param highWatermark the first offset that is not committed
 * @param logStartOffset the first readable offset
 * @param topicId the id of the topic that was read. A topic that is deleted and re-created has a new id and unrelated
 *     offsets
 */
public record ReadResult(List<Record> records, long nextOffset, long highWatermark, long logStartOffset,
    UUID topicId) {}
