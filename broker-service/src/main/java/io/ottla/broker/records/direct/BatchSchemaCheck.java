package io.ottla.broker.records.direct;

import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.RecordsRejectedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Validates the values in the batches of one produce request against their topics' schemas. Not thread-safe. */
final class BatchSchemaCheck {
  private final SchemaValidator.Session session;
  private final HeldMemory memory;

  BatchSchemaCheck(SchemaValidator validator, HeldMemory memory) {
    this.session = validator.open(memory);
    this.memory = memory;
  }

  /**
   * Validates the values of a well-formed batch.
   *
   * @throws RecordsRejectedException with the first records whose values do not match
   * @throws OttlaException REQUEST_TOO_LARGE or BUSY if the batch or the request exceeds a limit
   */
  void check(TopicImage topic, ByteBuffer batch, DecompressionLimit decompression) {
    long before = memory.bytes();
    List<RecordError> rejected = new ArrayList<>();
    session.startBatch();
    try {
      // The decompressed records move to the memory budget, so that a slow validation does not hold a permit.
      RecordBatch records = RecordBatches.verified(batch).getFirst();
      RecordCursor cursor = records.compression() == Compression.NONE ? records.cursor() : decompression.run(() -> {
        RecordCursor decompressed = records.cursor(new Expansion(Expansion.MAX_BYTES, memory::addUpToAll));
        memory.addUpToAll(Math.max(0, before + decompressed.remainingBytes() - memory.bytes()));
        return decompressed;
      });
      while (rejected.size() < BatchValidator.MAX_RECORD_ERRORS && cursor.next()) {
        byte[] value = cursor.value();
        List<Violation> violations =
            session.violations(topic, value == null ? null : ByteBuffer.wrap(value), cursor.headers());
        if (!violations.isEmpty()) {
          rejected
              .add(new RecordError(cursor.offsetDelta(), ErrorCode.SCHEMA_VIOLATION, violations.getFirst().describe()));
        }
      }
    } catch (OttlaException e) {
      // An invalid record is the more useful error, because no retry of the batch can succeed.
      if (rejected.isEmpty()) {
        throw e;
      }
    } finally {
      session.releaseMemory();
      memory.tryHold(before);
    }
    if (!rejected.isEmpty()) {
      throw new RecordsRejectedException(rejected);
    }
  }
}
