package io.ottla.broker.gateway.fetch;

import io.ottla.common.record.Record;
import java.util.List;
import java.util.UUID;

/**
 * @param records below the high watermark, in offset order
 * @param nextOffset where to read on
 * @param highWatermark first offset not committed
 * @param logStartOffset first readable offset
 * @param topicId which topic was read: one that is deleted and made again has another id, and offsets of its own
 */
public record ReadResult(List<Record> records, long nextOffset, long highWatermark, long logStartOffset,
    UUID topicId) {}
