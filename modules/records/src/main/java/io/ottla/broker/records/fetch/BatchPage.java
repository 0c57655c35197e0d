package io.ottla.broker.records.fetch;

import io.ottla.broker.partition.ReadOutcome;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A page of whole, committed record batches in their stored format. The first batch may begin before the requested
 * offset.
 *
 * @param startOffset the requested position, resolved to an offset
 * @param nextOffset the offset at which the next read continues
 */
public record BatchPage(ByteBuffer batches, long startOffset, long nextOffset, PartitionOffsets range, UUID topicId) {

  /** Returns the leading batches that together hold at most {@code maxRecords} records, but at least one batch. */
  public static BatchPage of(ReadOutcome.Ok found, int maxRecords, UUID topicId) {
    long next = found.startOffset();
    long records = 0;
    int bytes = 0;
    for (RecordBatch batch : RecordBatches.verified(found.batches())) {
      records += batch.isControl() ? 0 : batch.count();
      if (bytes > 0 && records > maxRecords) {
        break;
      }
      bytes += batch.sizeInBytes();
      next = batch.nextOffset();
    }
    return new BatchPage(found.batches().slice(found.batches().position(), bytes), found.startOffset(), next,
        PartitionOffsets.of(found), topicId);
  }
}
