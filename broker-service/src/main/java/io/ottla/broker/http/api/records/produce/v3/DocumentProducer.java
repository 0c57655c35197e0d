package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.records.produce.SchemaOptions;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.EncodedRecords;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.settings.RecordPart;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Produces records to one topic and reports the result of each record. Calls block. This class is thread-safe. */
final class DocumentProducer {
  private static final Set<ErrorCode> KEY_ERRORS =
      Set.of(ErrorCode.IDEMPOTENCY_KEY_REUSED, ErrorCode.IDEMPOTENCY_KEY_IN_USE, ErrorCode.TOO_MANY_KEYS);

  private final RecordGateway records;
  private final SchemaOptions schemas;
  private final String clusterId;
  private final String topic;
  private final int timeoutMs;

  DocumentProducer(RecordGateway records, SchemaOptions schemas, String clusterId, String topic, int timeoutMs) {
    this.schemas = schemas;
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
    RecordResults results =
        RecordResults.of(produce(documents.stream().filter(one -> one.record() != null).toList(), gateway));
    int next = 0;
    List<RecordReport> reports = new ArrayList<>();
    for (RecordDocument document : documents) {
      OttlaException rejection = document.rejection();
      reports.add(rejection == null
          ? report(document, results, next++)
          : failed(document.id(), HttpError.of(rejection.code()).errorCode(), rejection.getMessage(), Outcome.REFUSED));
    }
    return reports;
  }

  boolean isStopping() {
    return records.pollsEnded();
  }

  private List<RecordResult> produce(List<RecordDocument> valid, Function<ProduceCommand, List<RecordResult>> gateway) {
    if (valid.isEmpty()) {
      return List.of();
    }
    try {
      return gateway.apply(new ProduceCommand(topic,
          valid.stream().map(one -> Objects.requireNonNull(one.record())).toList(), Acks.ALL, timeoutMs)
          .withEncodings(encodings(valid)));
    } catch (OttlaException e) {
      if (KEY_ERRORS.contains(e.code())) {
        throw e;
      }
      return Collections.nCopies(valid.size(), new RecordResult.Failed(null, e.code(), e.getMessage()));
    }
  }

  private RecordEncodings encodings(List<RecordDocument> valid) {
    IntFunction<Encoding> keys = index -> encoding(valid.get(index), RecordPart.KEY);
    IntFunction<Encoding> values = index -> encoding(valid.get(index), RecordPart.VALUE);
    return schemas.forEach(keys, values, IntStream.range(0, valid.size())
        .anyMatch(index -> keys.apply(index).namesSchema() || values.apply(index).namesSchema()));
  }

  private Encoding encoding(RecordDocument document, RecordPart part) {
    RecordDocument.Part sent = document.part(part);
    return sent.schema() == null ? schemas.encoding(part, sent.input())
        : schemas.encoding(part, sent.input(), sent.schema());
  }

  private RecordReport report(RecordDocument document, RecordResults results, int index) {
    return switch (results.get(index)) {
      case RecordResult.Failed(Integer _, ErrorCode code, String message) ->
          failed(document.id(), HttpError.of(code).errorCode(), message, code.outcome());
      case RecordResult.Written(int partition, long offset, long timestamp) ->
          new RecordReport.Written(document.id(), document.id() == null ? 200 : null, clusterId, topic, partition,
              offset, timestamp < 0 ? null : Instant.ofEpochMilli(timestamp).toString(),
              size(document, RecordPart.KEY, results, index), size(document, RecordPart.VALUE, results, index));
    };
  }

  private static RecordReport.@Nullable Size size(RecordDocument document, RecordPart part, RecordResults results,
      int index) {
    String type = document.part(part).type();
    if (type == null) {
      return null;
    }
    EncodedRecords encoded = results.encoded();
    SelectedSchema schema = encoded == null ? null : encoded.schema(index, part);
    if (encoded == null || schema == null) {
      byte[] bytes = document.part(part).bytes();
      return new RecordReport.Size(type, null, null, null, bytes == null ? 0 : bytes.length);
    }
    return new RecordReport.Size(PartSchema.name(schema.type()), schema.subject(), schema.id(), schema.version(),
        encoded.size(index, part));
  }

  private static RecordReport failed(@Nullable String id, int code, String message, Outcome outcome) {
    return new RecordReport.Failed(id, code, message, outcome.name().toLowerCase(Locale.ROOT));
  }
}
