package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.records.produce.SourceLines.Invalid;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.Validation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Executes a request with {@code skip_invalid} or {@code dead_letter_topic}. Log shippers drop a whole batch after most
 * 4xx statuses and retry it after 503. An invalid line therefore fails the request only if the dead-letter topic cannot
 * keep it. That failure and every temporary one have a status that is retried.
 */
final class SkippingProduce {
  static final String SKIP = "skip_invalid";
  static final String DEAD_LETTER_TOPIC = "dead_letter_topic";
  /** The failures of single records that a retry would repeat, including the limits of schema validation. */
  private static final Set<ErrorCode> INVALID = Set.of(ErrorCode.SCHEMA_VIOLATION, ErrorCode.RECORD_TOO_LARGE,
      ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_TIMESTAMP, ErrorCode.REQUEST_TOO_LARGE);
  private static final int MAX_REPORTED = 10;

  private final RecordGateway records;
  private final @Nullable DeadLetterLines deadLetters;
  /** Why the request's dead-letter topic cannot be used, or null. */
  private final @Nullable String unusable;
  private final HttpServletRequest request;
  private final HttpServletResponse response;
  private final HeldMemory memory;
  /** The failure of a record that exceeded the request's limit for schema validation, and may therefore be valid. */
  private RecordResult.@Nullable Failed unchecked;
  private RecordResults results = new RecordResults(0);

  SkippingProduce(RecordGateway records, @Nullable DeadLetterLines deadLetters, @Nullable String unusable,
      HttpServletRequest request, HttpServletResponse response) {
    this.records = records;
    this.deadLetters = deadLetters;
    this.unusable = unusable;
    this.request = request;
    this.response = response;
    this.memory = ApiFilter.memory(request);
  }

  /** Returns whether the request skips invalid lines. Rejects the options that exclude skipping. */
  static boolean isRequested(HttpServletRequest request, GuardHeaders guard) {
    boolean hasTopic = QueryParameters.text(request, DEAD_LETTER_TOPIC) != null;
    boolean skip = QueryParameters.flag(request, SKIP, hasTopic);
    if (hasTopic && !skip) {
      throw ErrorCode.INVALID_REQUEST
          .exception("Query parameter '" + DEAD_LETTER_TOPIC + "' cannot be combined with " + SKIP + "=false.");
    }
    if (skip && guard.isAtomic()) {
      throw ErrorCode.INVALID_REQUEST.exception("A producer session or a conditional write writes all records or none, "
          + "so it cannot be combined with '" + SKIP + "' or '" + DEAD_LETTER_TOPIC + "'.");
    }
    return skip;
  }

  /** Writes the valid lines, then the dead letters, and responds with their counts. */
  void run(ProduceCommand command, SourceLines lines, GuardHeaders guard, boolean async) throws IOException {
    int written = unusable == null ? writeValid(command.withValidation(Validation.SKIP_INVALID), lines, guard)
        : writeAll(command, lines, guard, unusable);
    List<Invalid> invalid = lines.invalid();
    if (deadLetters == null && unchecked != null) {
      respondTooLarge(unchecked, written);
      return;
    }
    if (deadLetters != null) {
      try {
        deadLetters.write(lines, records, command, guard.idempotencyKey(), memory,
            bytes -> BodyReader.countExtraBytes(request, bytes));
      } catch (OttlaException e) {
        throw partlyWritten("The invalid lines could not be written to the dead-letter topic. " + e.getMessage());
      }
    }
    invalid.forEach(line -> ApiFilter.countError(request, HttpError.of(line.code()).errorCode()));
    if (!invalid.isEmpty()) {
      Warnings.add(response, "Invalid lines " + (deadLetters == null ? "dropped" : "in the dead-letter topic") + ": "
          + invalid.size() + ". The first is line " + invalid.getFirst().line() + ".");
    }
    if (async) {
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    } else {
      respond(written, invalid);
    }
  }

  /**
   * Writes all lines or none, because the dead-letter topic is unusable. Otherwise each retry would write the valid
   * lines again, until an operator has repaired that topic.
   */
  private int writeAll(ProduceCommand command, SourceLines lines, GuardHeaders guard, String cause) {
    String problem = "The dead-letter topic cannot be used, so requests with invalid lines fail. " + cause;
    Warnings.add(response, problem);
    if (!lines.invalid().isEmpty()) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception(problem);
    }
    int written;
    try {
      written = writeValid(command.withValidation(Validation.ALL_FIRST), lines, guard);
    } catch (OttlaException e) {
      throw INVALID.contains(e.code()) ? ErrorCode.LEADER_NOT_AVAILABLE.exception(problem + " " + e.getMessage()) : e;
    }
    if (!lines.invalid().isEmpty()) {
      throw partlyWritten(problem); // a leader has rejected what this broker's metadata allows
    }
    return written;
  }

  /** Returns the number of written records, and adds the records that the topic rejects to the invalid lines. */
  private int writeValid(ProduceCommand command, SourceLines lines, GuardHeaders guard) {
    long before = memory.bytes();
    results = RecordResults.of(produce(command, guard));
    memory.hold(before); // the batches may have taken all the memory that the dead letters need
    int written = 0;
    boolean mayHaveWritten = false;
    RecordResult.Failed failure = null;
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failed = results.failure(i);
      if (failed == null) {
        written++;
      } else if (INVALID.contains(failed.code())) {
        lines.reject(i, failed.code(), failed.message());
        unchecked = failed.code() == ErrorCode.REQUEST_TOO_LARGE ? failed : unchecked;
      } else {
        mayHaveWritten |= failed.code().outcome() != Outcome.REFUSED;
        failure = failure == null || (failed.code().retriable() && !failure.code().retriable()) ? failed : failure;
      }
    }
    if (failure != null) {
      throw written > 0 || mayHaveWritten ? partlyWritten(failure.message())
          : failure.code().exception(failure.message());
    }
    return written;
  }

  private List<RecordResult> produce(ProduceCommand command, GuardHeaders guard) {
    try {
      // A command without records still checks the topic and its ACLs.
      return command.records().isEmpty() ? records.produce(command, memory)
          : guard.produce(records, command, memory, response);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.RECORD_SCHEMA_UNAVAILABLE) {
        throw ErrorCode.LEADER_NOT_AVAILABLE.exception(e.getMessage() + " No line was written or dropped.");
      }
      // The status of this temporary failure is 409, which shippers do not retry.
      throw e.code() == ErrorCode.IDEMPOTENCY_KEY_IN_USE ? partlyWritten(e.getMessage()) : e;
    }
  }

  private static OttlaException partlyWritten(String cause) {
    return ErrorCode.INDETERMINATE.exception(cause + " Some lines may have been written. Retry the request.");
  }

  /** Fails the request instead of dropping lines that may be valid. A retry of the same request would fail again. */
  private void respondTooLarge(RecordResult.Failed failure, int written) throws IOException {
    HttpError error = HttpError.of(failure.code());
    ApiFilter.countError(request, error.errorCode());
    response.setStatus(error.status());
    send(ErrorResponseWriter.begin(ClientListener.of(request).errorCode(error), failure.message(),
        written > 0 ? Outcome.UNKNOWN : Outcome.REFUSED).raw('}'));
  }

  private void respond(int written, List<Invalid> invalid) throws IOException {
    ClientListener listener = ClientListener.of(request);
    JsonBytes out = new JsonBytes(256).raw(JsonBytes.ascii("{\"written\":" + written + ",\"invalid\":" + invalid.size()
        + ",\"errors\":["));
    for (int i = 0; i < Math.min(invalid.size(), MAX_REPORTED); i++) {
      Invalid line = invalid.get(i);
      out.raw(JsonBytes.ascii((i == 0 ? "" : ",") + "{\"line\":" + line.line() + ",\"error_code\":"
          + listener.errorCode(HttpError.of(line.code())) + ",\"message\":")).string(line.reason()).raw('}');
    }
    send(ProduceJson.end(out.raw(JsonBytes.ascii("],\"offsets\":[")), results));
  }

  private void send(JsonBytes out) throws IOException {
    response.setContentType(MediaTypes.JSON);
    response.setContentLength(out.length());
    out.writeTo(response.getOutputStream());
  }
}
