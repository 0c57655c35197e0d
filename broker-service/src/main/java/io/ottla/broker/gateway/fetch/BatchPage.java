package io.ottla.broker.gateway.fetch;

import io.ottla.broker.partition.ReadOutcome;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * Whole record batches as they are stored, all of them committed. The first may begin before the offset that was asked
 * for.
 *
 * @param startOffset the offset that was asked for, as a number
 * @param nextOffset where to read on
 */
public record BatchPage(ByteBuffer batches, long startOffset, long nextOffset, long highWatermark, long logStartOffset,
    UUID topicId) {

  /** As many batches as hold no more than so many records, and at least one. */
  public static BatchPage of(ReadOutcome.Ok found, int maxRecords, UUID topicId) {
    long next = found.startOffset();
    long records = 0;
    int bytes = 0;
    for (RecordBatch batch : RecordBatches.verified(found.batches())) {
      records += batch.count();
      if (bytes > 0 && records > maxRecords) {
        break;
      }
      bytes += batch.sizeInBytes();
      next = batch.nextOffset();
    }
    return new BatchPage(found.batches().slice(found.batches().position(), bytes), found.startOffset(), next,
        found.highWatermark(), found.logStartOffset(), topicId);
  }
}
