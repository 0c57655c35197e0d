package io.ottla.broker.records.produce;

import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.settings.RecordPart;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The records of a request as they are stored, with the schemas and the problems that {@link RecordEncoder} found. */
public final class EncodedRecords {
  private static final SelectedSchema[] NO_SCHEMAS = {};

  private final ProducerRecords records;
  private final @Nullable SelectedSchema[] schemas;
  private final Map<Integer, Problem> problems;
  private final @Nullable OttlaException catchUpFailure;
  private final @Nullable String missingSchema;

  /**
   * The reason why a record cannot be written.
   *
   * @param violation the field that does not match the schema, or null if the problem is not in the data
   * @param failsAlone whether the other records are written even with {@link Validation#SCHEMA_FIRST}
   */
  record Problem(ErrorCode code, String message, RecordPart part, @Nullable Violation violation, boolean failsAlone) {}

  /**
   * @param schemas the schema of each key and value, at its {@link #slot}
   * @param catchUpFailure the reason why the problems may result from an outdated schema, or null
   */
  EncodedRecords(ProducerRecords records, @Nullable SelectedSchema[] schemas, Map<Integer, Problem> problems,
      @Nullable OttlaException catchUpFailure, @Nullable String missingSchema) {
    this.records = records;
    this.schemas = schemas;
    this.problems = problems;
    this.catchUpFailure = catchUpFailure;
    this.missingSchema = missingSchema;
  }

  /** Returns the records of a request that does not use the registry. */
  public static EncodedRecords unchanged(List<ProducerRecord> records) {
    return new EncodedRecords(ProducerRecords.of(records), NO_SCHEMAS, Map.of(), null, null);
  }

  static int slot(int index, RecordPart part) {
    return 2 * index + (part == RecordPart.KEY ? 0 : 1);
  }

  /** Returns all records. A key or value that could not be encoded has its original bytes. */
  public ProducerRecords records() {
    return records;
  }

  public boolean hasProblems() {
    return !problems.isEmpty();
  }

  /** Throws CONTROLLER_NOT_AVAILABLE if the records may be valid for a version that is unknown to this broker. */
  void requireCurrentSchemas() {
    if (catchUpFailure != null) {
      throw catchUpFailure;
    }
  }

  /** Returns the reason why a record has no usable schema, or null if all problems are in the data. */
  @Nullable
  String missingSchema() {
    return missingSchema;
  }

  @Nullable
  Problem problem(int index) {
    return problems.isEmpty() ? null : problems.get(index);
  }

  /** Returns the schema that was selected for a key or value, or null. */
  public @Nullable SelectedSchema schema(int index, RecordPart part) {
    return schemas.length == 0 ? null : schemas[slot(index, part)];
  }

  /** Replaces the schema that the response reports for a key or value. */
  void report(int index, RecordPart part, @Nullable SelectedSchema schema) {
    schemas[slot(index, part)] = schema;
  }

  /** Returns the schema of the first key or value that has one, or null. */
  public @Nullable SelectedSchema firstSchema(RecordPart part) {
    return IntStream.range(0, records.size()).mapToObj(index -> schema(index, part)).filter(Objects::nonNull)
        .findFirst().orElse(null);
  }

  /** Returns the id of a key's schema, or {@link RecordEncoder#NOT_ENCODED}. */
  public int keySchemaId(int index) {
    SelectedSchema schema = schema(index, RecordPart.KEY);
    return schema == null ? RecordEncoder.NOT_ENCODED : schema.id();
  }

  /** Returns the size of a stored key or value, which is 0 if the record has none. */
  public int size(int index, RecordPart part) {
    ByteBuffer data = records.part(index, part);
    return data == null ? 0 : data.remaining();
  }
}
