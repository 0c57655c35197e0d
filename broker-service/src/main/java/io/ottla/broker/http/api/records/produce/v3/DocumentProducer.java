package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Produces records to one topic and reports the result of each record. Calls block. This class is thread-safe. */
final class DocumentProducer {
  private static final Set<ErrorCode> KEY_ERRORS =
      Set.of(ErrorCode.IDEMPOTENCY_KEY_REUSED, ErrorCode.IDEMPOTENCY_KEY_IN_USE, ErrorCode.TOO_MANY_KEYS,
          ErrorCode.UNSUPPORTED_LEVEL);

  private final RecordGateway records;
  private final String clusterId;
  private final String topic;
  private final int timeoutMs;

  DocumentProducer(RecordGateway records, String clusterId, String topic, int timeoutMs) {
    this.records = records;
    this.clusterId = clusterId;
    this.topic = topic;
    this.timeoutMs = timeoutMs;
  }

  /** Produces the valid records. The failure of one record does not affect the others. */
  List<RecordReport> write(List<RecordDocument> documents, HeldMemory memory) {
    return write(documents, command -> records.produce(command, memory));
  }

  /**
   * Produces the valid records under the request's idempotency key, if it has one.
   *
   * @throws OttlaException if the key cannot be used, which is an error of the request and not of its records
   */
  List<RecordReport> write(List<RecordDocument> documents, HeldMemory memory, GuardHeaders guard,
      HttpServletResponse response) {
    return write(documents, command -> guard.produce(records, command, memory, response));
  }

  private List<RecordReport> write(List<RecordDocument> documents,
      Function<ProduceCommand, List<RecordResult>> gateway) {
    List<ProducerRecord> valid = documents.stream().map(RecordDocument::record).filter(Objects::nonNull).toList();
    Iterator<RecordResult> results = produce(valid, gateway).iterator();
    List<RecordReport> reports = new ArrayList<>();
    for (RecordDocument document : documents) {
      OttlaException rejection = document.rejection();
      reports.add(rejection == null
          ? report(document, results.next())
          : failed(document.id(), HttpError.of(rejection.code()).errorCode(), rejection.getMessage(), Outcome.REFUSED));
    }
    return reports;
  }

  boolean isStopping() {
    return records.pollsEnded();
  }

  private List<RecordResult> produce(List<ProducerRecord> valid, Function<ProduceCommand, List<RecordResult>> gateway) {
    if (valid.isEmpty()) {
      return List.of();
    }
    try {
      return gateway.apply(new ProduceCommand(topic, valid, Acks.ALL, timeoutMs));
    } catch (OttlaException e) {
      if (KEY_ERRORS.contains(e.code())) {
        throw e;
      }
      return Collections.nCopies(valid.size(), new RecordResult.Failed(null, e.code(), e.getMessage()));
    }
  }

  private RecordReport report(RecordDocument document, RecordResult result) {
    return switch (result) {
      case RecordResult.Failed(Integer _, ErrorCode code, String message) ->
          failed(document.id(), HttpError.of(code).errorCode(), message, code.outcome());
      case RecordResult.Written(int partition, long offset, long timestamp) -> {
        ProducerRecord record = Objects.requireNonNull(document.record());
        yield new RecordReport.Written(document.id(), document.id() == null ? 200 : null, clusterId, topic, partition,
            offset, timestamp < 0 ? null : Instant.ofEpochMilli(timestamp).toString(),
            size(document.keyType(), record.key()), size(document.valueType(), record.value()));
      }
    };
  }

  private static RecordReport.@Nullable Size size(@Nullable String type, byte @Nullable [] bytes) {
    return type == null ? null : new RecordReport.Size(type, bytes == null ? 0 : bytes.length);
  }

  private static RecordReport failed(@Nullable String id, int code, String message, Outcome outcome) {
    return new RecordReport.Failed(id, code, message, outcome.name().toLowerCase(Locale.ROOT));
  }
}
