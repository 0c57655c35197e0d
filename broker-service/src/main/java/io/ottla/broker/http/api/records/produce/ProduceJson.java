package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.records.produce.EncodedRecords;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import io.ottla.common.metadata.settings.RecordPart;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a produce request: one entry per record, in the order of the request. If no record was written, it
 * also has the status and the fields of an error.
 *
 * @param failure the error of the whole request, or null if the request has succeeded
 * @param outcome whether a failed request may have written records
 */
record ProduceJson(RecordResult.@Nullable Failed failure, Outcome outcome, JsonBytes body) {
  private static final byte[] OFFSETS = JsonBytes.ascii("\"offsets\":[");
  private static final byte[] PARTITION = JsonBytes.ascii("{\"partition\":");
  private static final byte[] OFFSET = JsonBytes.ascii(",\"offset\":");
  private static final byte[] WRITTEN = JsonBytes.ascii(",\"error_code\":null,\"error\":null}");
  private static final byte[] FAILED = JsonBytes.ascii(",\"offset\":null,\"error_code\":");
  private static final byte[] ERROR = JsonBytes.ascii(",\"error\":");
  private static final byte[] MESSAGE = JsonBytes.ascii(",\"message\":");
  private static final byte[] END = JsonBytes.ascii("],\"key_schema_id\":null,\"value_schema_id\":null}");
  private static final int BYTES_PER_ENTRY = 72;

  static ProduceJson of(List<RecordResult> list, ClientListener listener) {
    RecordResults results = RecordResults.of(list);
    RecordResult.Failed failure = failure(results, listener);
    return of(results, failure, failure == null ? Outcome.REFUSED : failure.code().outcome(), listener);
  }

  /**
   * Returns a response that is an error if any record has failed. If other records were written, the outcome of the
   * request is unknown, because a rejected request must have had no effect.
   */
  static ProduceJson requiringAll(RecordResults results, ClientListener listener) {
    RecordResult.Failed failure = null;
    boolean written = false;
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failed = results.failure(i);
      if (failed == null) {
        written = true;
      } else if (failure == null || (isRefused(failure) && !isRefused(failed))) {
        failure = failed;
      }
    }
    return of(results, failure, written || failure == null ? Outcome.UNKNOWN : failure.code().outcome(), listener);
  }

  private static ProduceJson of(RecordResults results, RecordResult.@Nullable Failed failure, Outcome outcome,
      ClientListener listener) {
    JsonBytes out = failure == null
        ? new JsonBytes(64 + BYTES_PER_ENTRY * results.size()).raw('{')
        : ErrorResponseWriter.begin(number(failure, listener), failure.message(), outcome).raw(',');
    out.raw(OFFSETS);
    for (int i = 0; i < results.size(); i++) {
      if (i > 0) {
        out.raw(',');
      }
      RecordResult.Failed failed = results.failure(i);
      if (failed == null) {
        out.raw(PARTITION).number(results.partition(i)).raw(OFFSET).number(results.offset(i)).raw(WRITTEN);
      } else {
        failed(out, failed, listener);
      }
    }
    return new ProduceJson(failure, outcome, end(out, results));
  }

  /** Closes the array of offsets, and ends the response with the ids of the records' schemas. */
  static JsonBytes end(JsonBytes out, RecordResults results) {
    EncodedRecords encoded = results.encoded();
    if (encoded == null) {
      return out.raw(END);
    }
    out.raw(']');
    for (RecordPart part : RecordPart.values()) {
      SelectedSchema schema = encoded.firstSchema(part);
      out.raw(JsonBytes.ascii(",\"" + part.label() + "_schema_id\":" + (schema == null ? null : schema.id())));
    }
    return out.raw('}');
  }

  /** If all records failed, returns the first failure that may still have been written, or else the first failure. */
  private static RecordResult.@Nullable Failed failure(RecordResults results, ClientListener listener) {
    RecordResult.Failed failure = null;
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failed = results.failure(i);
      if (failed == null) {
        return null;
      }
      if (failure == null || (isRefused(failure) && !isRefused(failed))) {
        failure = failed;
      }
    }
    return failure != null && failure.code() == ErrorCode.UNKNOWN_TOPIC && listener.failsRecordsOfUnknownTopics()
        ? null
        : failure;
  }

  private static int number(RecordResult.Failed failed, ClientListener listener) {
    return listener.errorCode(HttpError.of(failed.code()));
  }

  private static boolean isRefused(RecordResult.Failed failed) {
    return failed.code().outcome() == Outcome.REFUSED;
  }

  private static void failed(JsonBytes out, RecordResult.Failed failed, ClientListener listener) {
    out.raw(PARTITION);
    Integer partition = failed.partition();
    if (partition == null) {
      out.nullValue();
    } else {
      out.number(partition);
    }
    out.raw(FAILED).number(number(failed, listener)).raw(ERROR).string(failed.message()).raw(MESSAGE)
        .string(failed.message()).raw(ErrorResponseWriter.outcome(failed.code().outcome())).raw('}');
  }

  int status() {
    return failure == null ? 200 : HttpError.of(failure.code()).status();
  }

  /** Returns whether the request failed with 503 and wrote nothing, so that the client can safely retry it. */
  boolean isRetriable() {
    return failure != null && status() == 503 && outcome == Outcome.REFUSED;
  }

  void writeTo(HttpServletResponse response, String mediaType) throws IOException {
    response.setStatus(status());
    if (isRetriable()) {
      response.setHeader("Retry-After", "1");
    }
    response.setContentType(mediaType);
    response.setContentLength(body.length());
    body.writeTo(response.getOutputStream());
  }

  /** Counts the error code of each failed record in the error metrics. */
  static void countErrors(RecordResults results, HttpServletRequest request) {
    for (int i = 0; i < results.size(); i++) {
      RecordResult.Failed failed = results.failure(i);
      if (failed != null) {
        ApiFilter.countError(request, HttpError.of(failed.code()).errorCode());
      }
    }
  }
}
