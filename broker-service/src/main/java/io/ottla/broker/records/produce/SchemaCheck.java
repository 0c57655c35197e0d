package io.ottla.broker.records.produce;

import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The result of validating the values of one produce request against the topic's schema. */
public final class SchemaCheck {
  /** The result for a request in which every value may be written. */
  public static final SchemaCheck PASSED = new SchemaCheck(Map.of());
  private static final int MESSAGE_OVERHEAD = 100;
  private static final String ERRORS = "errors";
  private static final String RECORD = "record";

  private final Map<Integer, String> messages;

  private SchemaCheck(Map<Integer, String> messages) {
    this.messages = messages;
  }

  /**
   * Validates all values of a request. Does no work if the topic has no schema.
   *
   * @throws OttlaException SCHEMA_VIOLATION with the first violations as {@code errors}, unless the request's
   *     validation is {@link Validation#EACH_RECORD}
   */
  public static SchemaCheck run(SchemaValidator validator, TopicImage topic, ProduceCommand command,
      HeldMemory memory) {
    if (!topic.hasSchema() || command.validation() == Validation.WITHOUT_SCHEMA) {
      return PASSED;
    }
    ProducerRecords records = ProducerRecords.of(command.records());
    SchemaValidator.Session session = validator.open(memory);
    Map<Integer, String> messages = new HashMap<>();
    Rejection rejection = new Rejection();
    try {
      for (int i = 0; i < records.size() && !rejection.isFull(); i++) {
        List<Violation> violations = session.violations(topic, records.value(i), records.headers(i));
        if (violations.isEmpty()) {
          continue;
        }
        if (command.validation() == Validation.EACH_RECORD) {
          String message = violations.getFirst().describe();
          memory.add(MESSAGE_OVERHEAD + 2L * message.length());
          messages.put(i, message);
        } else {
          rejection.add(i, violations);
        }
      }
    } finally {
      session.releaseMemory();
    }
    rejection.throwIfAny();
    return messages.isEmpty() ? PASSED : new SchemaCheck(messages);
  }

  /**
   * Validates the values of an atomic write.
   *
   * @param byTopic the indexes of each topic's records; the topics must exist
   * @throws OttlaException SCHEMA_VIOLATION with the first violations as {@code errors}
   */
  public static void requireAll(SchemaValidator validator, MetadataImage image, Map<String, List<Integer>> byTopic,
      ProducerRecords records, HeldMemory memory) {
    SchemaValidator.Session session = validator.open(memory);
    Rejection rejection = new Rejection();
    try {
      byTopic.forEach((name, indexes) -> {
        TopicImage topic = image.topic(name).orElseThrow();
        for (int i = 0; topic.hasSchema() && i < indexes.size() && !rejection.isFull(); i++) {
          int index = indexes.get(i);
          rejection.add(index, session.violations(topic, records.value(index), records.headers(index)));
        }
      });
    } finally {
      session.releaseMemory();
    }
    rejection.throwIfAny();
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

    void add(int index, List<Violation> violations) {
      for (Violation violation : violations) {
        first = first != null ? first
            : "The value of record " + index + " does not match the topic's schema" + violation.location();
        if (!isFull()) {
          Map<String, Object> error = new LinkedHashMap<>();
          error.put(RECORD, index);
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

  /** Returns the failure of a record whose value does not match, or null if the record may be written. */
  RecordResult.@Nullable Failed rejection(int index, int partition) {
    String message = messages.isEmpty() ? null : messages.get(index);
    return message == null ? null : new RecordResult.Failed(partition, ErrorCode.SCHEMA_VIOLATION, message);
  }
}
