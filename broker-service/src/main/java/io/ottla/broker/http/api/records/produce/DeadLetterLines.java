package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.http.api.records.produce.SourceLines.Invalid;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import io.ottla.broker.records.produce.PartitionWrite;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProduceRules;
import io.ottla.broker.records.produce.ProducerRecords;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the invalid lines of one request to a dead-letter topic, byte for byte. A line that exceeds that topic's
 * {@code max.message.bytes} becomes several records. Not thread-safe.
 */
final class DeadLetterLines {
  /** The prefix of the headers of a queue's dead letters, and of those of Kafka's share groups. */
  private static final String PREFIX = "__dlq.errors.";
  /** An upper bound on the batch size of the headers that this class adds. */
  private static final int OWN_HEADER_BYTES = 1024 + 3 * SourceLines.MAX_REASON_LENGTH;
  private static final int MIN_PART_BYTES = 1024;
  /** The number of records after which a write starts, which bounds the memory of their headers. */
  private static final int RECORDS_PER_WRITE = 4_000;

  private final String source;
  private final String topic;
  private final byte @Nullable [] key;
  private final List<Header> shared = new ArrayList<>();
  private final int partBytes;

  /**
   * @param source the topic of the request
   * @param fields the key and headers that the request gives to its records, which the dead letters keep
   * @throws OttlaException INVALID_REQUEST if the topic could not keep every line
   */
  DeadLetterLines(MetadataImage image, String source, String topic, RecordFields fields) {
    this.source = source;
    this.topic = topic;
    key = fields.key();
    fields.headers(BodyFormat.OCTET_STREAM).stream()
        .filter(header -> !header.key().startsWith(PREFIX) && !header.key().equals(RawRecordHeaders.CONTENT_TYPE))
        .forEach(shared::add);
    TopicImage target = ProduceRules.writableTopic(image, topic);
    ProduceRules rules = ProduceRules.of(image, target);
    partBytes = (int) (rules.maxBatchBytes() - PartitionWrite.BATCH_OVERHEAD - OWN_HEADER_BYTES
        - BatchBuilder.maxRecordSize(key, null, shared));
    String problem = topic.equals(source) ? "is the topic of the request"
        : target.hasSchema() || target.isTyped() ? "has a schema"
            : rules.compacted() ? "is compacted"
                : partBytes < MIN_PART_BYTES ? "has too small a max.message.bytes" : null;
    if (problem != null) {
      throw ErrorCode.INVALID_REQUEST.exception(
          "The dead-letter topic " + topic + " " + problem + ", so it cannot keep invalid lines. Use another topic.");
    }
  }

  /**
   * @param request the command of the valid lines, whose acks and timeout also apply here
   * @param identity the request's idempotency key, or null
   * @param quota is charged with the bytes that the records add to the lines
   * @throws OttlaException if any line may not have been written
   */
  void write(SourceLines lines, RecordGateway gateway, ProduceCommand request,
      ProduceGuard.@Nullable IdempotencyKey identity, HeldMemory memory, LongConsumer quota) {
    List<Invalid> invalid = lines.invalid();
    long before = memory.bytes();
    for (int next = 0; next < invalid.size(); memory.hold(before)) {
      ProducerRecords records = new ProducerRecords(1);
      // A retry can have other invalid lines, if the schema has changed. It must then not be taken for a replay.
      StringBuilder contents = new StringBuilder(" " + source + " " + partBytes);
      for (; next < invalid.size() && records.size() < RECORDS_PER_WRITE; next++) {
        add(lines.text(), invalid.get(next), records, memory, quota);
        contents.append(' ').append(invalid.get(next).from());
      }
      ProduceCommand command = new ProduceCommand(topic, records, request.acks(), request.timeoutMs());
      if (identity != null) {
        command = command.guardedBy(
            new ProduceGuard(new ProduceGuard.IdempotencyKey(identity.key() + contents, identity.fingerprint()), null));
      }
      for (RecordResult result : gateway.produce(command, memory)) {
        if (result instanceof RecordResult.Failed failed) {
          throw failed.code().exception(failed.message());
        }
      }
    }
  }

  private void add(byte[] text, Invalid line, ProducerRecords records, HeldMemory memory, LongConsumer quota) {
    int parts = Math.max(1, Math.ceilDiv(line.to() - line.from(), partBytes));
    for (int part = 0; part < parts; part++) {
      List<Header> headers = new ArrayList<>(shared);
      headers.addAll(List.of(header("topic", source), header("line", line.line()),
          header("code", HttpError.of(line.code()).errorCode()), header("message", line.reason())));
      if (parts > 1) {
        headers.add(header("part", (part + 1) + "/" + parts));
      }
      memory.add(ObjectSize.of(0, headers.subList(shared.size(), headers.size())) + (long) Long.BYTES * shared.size());
      quota.accept(RecordFields.bytes(key, headers));
      int from = line.from() + part * partBytes;
      records.add(ProducerRecords.NONE, ProducerRecords.NONE, new ProducerRecords.Bytes().set(key),
          new ProducerRecords.Bytes().set(text, from, from + Math.min(partBytes, line.to() - from)), headers);
    }
  }

  private static Header header(String name, Object value) {
    return new Header(PREFIX + name, value.toString().getBytes(UTF_8));
  }
}
