package io.ottla.broker.gateway.produce;

import io.ottla.broker.schema.SchemaValidator;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import java.util.ArrayList;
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
    List<Map<String, Object>> errors = new ArrayList<>();
    String first = null;
    try {
      for (int i = 0; i < records.size() && errors.size() < Violation.MAX_REPORTED; i++) {
        List<Violation> violations = session.violations(topic, records.value(i), records.headers(i));
        if (violations.isEmpty()) {
          continue;
        }
        if (command.validation() == Validation.EACH_RECORD) {
          String message = violations.getFirst().describe();
          memory.add(MESSAGE_OVERHEAD + 2L * message.length());
          messages.put(i, message);
        } else {
          first = first != null ? first
              : "The value of record " + i + " does not match the topic's schema" + violations.getFirst().location();
          addErrors(errors, i, violations);
        }
      }
    } finally {
      session.releaseMemory();
    }
    if (first != null) {
      throw new OttlaException(ErrorCode.SCHEMA_VIOLATION, first + ". No record of this request was written.",
          Map.of("errors", errors));
    }
    return messages.isEmpty() ? PASSED : new SchemaCheck(messages);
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

  private static void addErrors(List<Map<String, Object>> errors, int index, List<Violation> violations) {
    for (Violation violation : violations) {
      if (errors.size() < Violation.MAX_REPORTED) {
        Map<String, Object> error = new LinkedHashMap<>();
        error.put("record", index);
        error.put("path", violation.path());
        error.put("message", violation.message());
        errors.add(error);
      }
    }
  }

  /** Returns the failure of a record whose value does not match, or null if the record may be written. */
  RecordResult.@Nullable Failed rejection(int index, int partition) {
    String message = messages.isEmpty() ? null : messages.get(index);
    return message == null ? null : new RecordResult.Failed(partition, ErrorCode.SCHEMA_VIOLATION, message);
  }
}
