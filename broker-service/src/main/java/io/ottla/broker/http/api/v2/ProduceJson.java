package io.ottla.broker.http.api.v2;

import io.ottla.broker.gateway.produce.RecordResult;
import io.ottla.broker.gateway.produce.RecordResults;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The response to a produce request: one entry per record, in the order of the request. If no record was written, it
 * also has the status and the fields of an error.
 *
 * @param failure the error of the whole request, or null if any record was written
 */
record ProduceJson(RecordResult.@Nullable Failed failure, JsonBytes body) {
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
    JsonBytes out = failure == null
        ? new JsonBytes(64 + BYTES_PER_ENTRY * results.size()).raw('{')
        : ErrorResponseWriter.begin(number(failure, listener), failure.message(), failure.code().outcome()).raw(',');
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
    return new ProduceJson(failure, out.raw(END));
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
    return failure != null && status() == 503 && isRefused(failure);
  }
}
