package io.ottla.broker.records.produce;

import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of validating the records of one produce request against the topic's schema or the registry. */
public final class SchemaCheck {
  /** The result for a request in which every value may be written. */
  public static final SchemaCheck PASSED = new SchemaCheck(Map.of());
  private static final int MESSAGE_OVERHEAD = 100;
  private static final String ERRORS = "errors";
  private static final String RECORD = "record";

  private final Map<Integer, Failure> failures;

  private record Failure(ErrorCode code, String message) {}

  private SchemaCheck(Map<Integer, Failure> failures) {
    this.failures = failures;
  }

  /**
   * Validates all values of a request against the topic's own schema, and reports the problems of their encoding. Does
   * no work if there are neither.
   *
   * @param encoded the stored form of the command's records
   * @throws OttlaException SCHEMA_VIOLATION with the first violations as {@code errors}, or REQUEST_TOO_LARGE if the
   *     request exceeds a limit of the validation; with {@link Validation#EACH_RECORD}, only the affected records fail
   */
  public static SchemaCheck run(SchemaValidator validator, TopicImage topic, ProduceCommand command,
      EncodedRecords encoded, HeldMemory memory) {
    if (!(topic.hasSchema() || encoded.hasProblems()) || command.validation() == Validation.WITHOUT_SCHEMA) {
      return PASSED;
    }
    encoded.requireCurrentSchemas();
    boolean skips = command.validation() == Validation.SKIP_INVALID;
    String missingSchema = encoded.missingSchema();
    if (skips && missingSchema != null) {
      throw ErrorCode.RECORD_SCHEMA_UNAVAILABLE.exception(missingSchema);
    }
    SchemaValidator.Session session = validator.open(memory);
    Map<Integer, Failure> failures = new HashMap<>();
    Map<Failure, Failure> distinct = new HashMap<>(); // the records of a large request often fail alike
    Rejection rejection = new Rejection();
    try {
      for (int i = 0; i < encoded.records().size() && !rejection.isFull(); i++) {
        EncodedRecords.Problem problem = encoded.problem(i);
        if (!skips && command.validation() != Validation.EACH_RECORD && (problem == null || !problem.failsAlone())) {
          rejection.check(session, topic, encoded, i);
          continue;
        }
        Failure failure = failure(session, topic, command, encoded, i);
        if (failure != null) {
          Failure known = distinct.putIfAbsent(failure, failure);
          memory.add(MESSAGE_OVERHEAD + (known == null ? MESSAGE_OVERHEAD + 2L * failure.message().length() : 0));
          failures.put(i, known == null ? failure : known);
        }
      }
    } catch (OttlaException e) {
      rejection.throwIfAny();
      throw e;
    } finally {
      session.releaseMemory();
    }
    rejection.throwIfAny();
    return failures.isEmpty() ? PASSED : new SchemaCheck(failures);
  }

  private static @Nullable Failure failure(SchemaValidator.Session session, TopicImage topic, ProduceCommand command,
      EncodedRecords encoded, int index) {
    EncodedRecords.Problem problem = encoded.problem(index);
    if (problem != null) {
      return new Failure(problem.code(), problem.message());
    }
    try {
      List<Violation> violations = violations(session, topic, encoded.records(), index);
      return violations.isEmpty() ? null : new Failure(ErrorCode.SCHEMA_VIOLATION, violations.getFirst().describe());
    } catch (OttlaException e) {
      // Each later record has an allowance of its own, and may still be written.
      if (e.code() == ErrorCode.REQUEST_TOO_LARGE && (command.guard() == null || !command.guard().isAtomic())) {
        return new Failure(e.code(), e.getMessage());
      }
      throw e;
    }
  }

  private static List<Violation> violations(SchemaValidator.Session session, TopicImage topic, ProducerRecords records,
      int index) {
    return topic.hasSchema() ? session.violations(topic, records.value(index), records.headers(index)) : List.of();
  }

  /**
   * Validates the records of an atomic write.
   *
   * @param byTopic the indexes of each topic's records; the topics must exist
   * @throws OttlaException SCHEMA_VIOLATION with the first violations as {@code errors}
   */
  public static void requireAll(SchemaValidator validator, MetadataImage image, Map<String, List<Integer>> byTopic,
      EncodedRecords encoded, HeldMemory memory) {
    encoded.requireCurrentSchemas();
    SchemaValidator.Session session = validator.open(memory);
    Rejection rejection = new Rejection();
    try {
      byTopic.forEach((name, indexes) -> {
        TopicImage topic = image.topic(name).orElseThrow();
        boolean checked = topic.hasSchema() || encoded.hasProblems();
        for (int i = 0; checked && i < indexes.size() && !rejection.isFull(); i++) {
          rejection.check(session, topic, encoded, indexes.get(i));
        }
      });
    } catch (OttlaException e) {
      rejection.throwIfAny();
      throw e;
    } finally {
      session.releaseMemory();
    }
    rejection.throwIfAny();
    if (encoded.hasProblems()) {
      throw new IllegalStateException("a record of an atomic write has failed alone");
    }
  }

  /** If an atomic write has failed because of a schema, counts its records for the topic of the first violation. */
  public static void countRejection(SchemaValidator validator, List<String> topics, OttlaException failure) {
    if (failure.details().get(ERRORS) instanceof List<?> errors && errors.getFirst() instanceof Map<?, ?> first
        && first.get(RECORD) instanceof Integer index) {
      validator.recordRejected(topics.get(index), Collections.frequency(topics, topics.get(index)));
    }
  }

  /**
   * Executes a request and counts the records that its response rejects because of the schema. The validation cannot
   * count them, because a request with invalid values still succeeds if it is a replay.
   */
  public static List<RecordResult> countingRejections(SchemaValidator validator, ProduceCommand command,
      Supplier<List<RecordResult>> request) {
    RecordResults results;
    try {
      results = RecordResults.of(request.get());
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.SCHEMA_VIOLATION) {
        validator.recordRejected(command.topic(), command.records().size());
      }
      throw e;
    }
    int rejected = 0;
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failure = results.failure(i);
      if (failure != null && failure.code() == ErrorCode.SCHEMA_VIOLATION) {
        rejected++;
      }
    }
    if (rejected > 0) {
      validator.recordRejected(command.topic(), rejected);
    }
    return results;
  }

  /** Collects the first violations of a request that fails as a whole. */
  private static final class Rejection {
    private final List<Map<String, Object>> errors = new ArrayList<>();
    private @Nullable String first;

    boolean isFull() {
      return errors.size() == Violation.MAX_REPORTED;
    }

    /** Adds the violations of a record, and throws any other problem that fails the whole request. */
    void check(SchemaValidator.Session session, TopicImage topic, EncodedRecords encoded, int index) {
      EncodedRecords.Problem problem = encoded.problem(index);
      if (problem == null) {
        add(index, RecordPart.VALUE, violations(session, topic, encoded.records(), index));
      } else if (problem.violation() != null) {
        add(index, problem.part(), List.of(problem.violation()));
      } else if (!problem.failsAlone()) {
        throw ProduceRequest.invalid(index, new RecordResult.Failed(null, problem.code(), problem.message()));
      }
    }

    private void add(int index, RecordPart part, List<Violation> violations) {
      for (Violation violation : violations) {
        first = first != null ? first
            : "The " + part.label() + " of record " + index + " does not match the topic's schema"
                + violation.location();
        if (!isFull()) {
          Map<String, Object> error = new LinkedHashMap<>();
          error.put(RECORD, index);
          if (part == RecordPart.KEY) {
            error.put("part", part.label());
          }
          error.put("path", violation.path());
          error.put("message", violation.message());
          errors.add(error);
        }
      }
    }

    void throwIfAny() {
      if (first != null) {
        throw new OttlaException(ErrorCode.SCHEMA_VIOLATION, first + ". No record of this request was written.",
            Map.of(ERRORS, errors));
      }
    }
  }

  /** Returns the failure of a record that is invalid or was not validated, or null if the record may be written. */
  RecordResult.@Nullable Failed rejection(int index, int partition) {
    Failure failure = failures.isEmpty() ? null : failures.get(index);
    return failure == null ? null : new RecordResult.Failed(partition, failure.code(), failure.message());
  }
}
