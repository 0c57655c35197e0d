package io.ottla.broker.records.fetch;

import io.ottla.common.record.Record;
import java.util.List;
import java.util.UUID;

/**
 * The result of reading one partition.
 *
 * @param records committed records, in offset order
 * @param nextOffset the offset at which the next read continues
 * @param topicId the id of the topic that was read; a re-created topic has a new id and unrelated offsets
 */
public record ReadResult(List<Record> records, long nextOffset, PartitionOffsets range, UUID topicId) {}
