package io.ottla.broker.records.direct;

import io.ottla.broker.partition.DecompressionLimit;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.records.typed.TypedValidation;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.Header;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordError;
import io.ottla.common.record.RecordsRejectedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Validates the batches of one produce request against their topics' schemas or the registry. Not thread-safe. */
final class BatchSchemaCheck {
  private final SchemaValidator.Session session;
  private final PayloadBudget budget;
  private final TypedValidation typed;
  private final HeldMemory memory;

  BatchSchemaCheck(RecordValidator validator, IntPredicate mayReadSchema, HeldMemory memory) {
    this.session = validator.topicSchemas().open(memory);
    this.budget = new PayloadBudget(memory);
    this.typed = new TypedValidation(validator.registry(), budget, mayReadSchema);
    this.memory = memory;
  }

  /**
   * Validates the records of a well-formed batch.
   *
   * @throws RecordsRejectedException with the first records that do not match
   * @throws OttlaException REQUEST_TOO_LARGE or BUSY if the batch or the request exceeds a limit;
   *     CONTROLLER_NOT_AVAILABLE if a schema id may be missing only from this broker's metadata
   */
  void check(TopicImage topic, ByteBuffer batch, DecompressionLimit decompression) {
    long before = memory.bytes();
    List<RecordError> rejected = new ArrayList<>();
    session.startBatch();
    budget.startBatch();
    try {
      // The decompressed records move to the memory budget, so that a slow validation does not hold a permit.
      RecordBatch records = RecordBatches.verified(batch).getFirst();
      RecordCursor cursor = records.compression() == Compression.NONE ? records.cursor() : decompression.run(() -> {
        RecordCursor decompressed = records.cursor(new Expansion(Expansion.MAX_BYTES, memory::addUpToAll));
        memory.addUpToAll(Math.max(0, before + decompressed.remainingBytes() - memory.bytes()));
        return decompressed;
      });
      while (rejected.size() < BatchValidator.MAX_RECORD_ERRORS && cursor.next()) {
        String problem = topic.isTyped() ? typedProblem(topic, cursor) : valueProblem(topic, cursor);
        if (problem != null) {
          rejected.add(new RecordError(cursor.offsetDelta(), ErrorCode.SCHEMA_VIOLATION, problem));
        }
      }
    } catch (OttlaException e) {
      // An invalid record is the more useful error, because no retry of the batch can succeed.
      if (rejected.isEmpty()) {
        throw e;
      }
    } finally {
      session.releaseMemory();
      budget.releaseMemory();
      memory.tryHold(before);
    }
    if (!rejected.isEmpty()) {
      throw new RecordsRejectedException(rejected);
    }
  }

  private @Nullable String valueProblem(TopicImage topic, RecordCursor record) {
    List<Violation> violations = session.violations(topic, record.valueView(), record.headers());
    return violations.isEmpty() ? null : violations.getFirst().describe();
  }

  private @Nullable String typedProblem(TopicImage topic, RecordCursor record) {
    List<Header> headers = record.headers();
    RecordPart part = RecordPart.KEY;
    try {
      typed.validate(topic, part, record.keyView(), headers);
      part = RecordPart.VALUE;
      typed.validate(topic, part, record.valueView(), headers);
      return null;
    } catch (InvalidPayloadException e) {
      return TypedValidation.describe(part, e.violation());
    }
  }
}
