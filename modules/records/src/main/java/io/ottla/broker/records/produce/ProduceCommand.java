package io.ottla.broker.records.produce;

import io.ottla.broker.records.typed.RecordEncodings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that one client request produces to one topic.
 *
 * @param records the records in request order, which is preserved within each partition
 * @param timeoutMs how long the whole request may take before its outcome is reported as unknown
 * @param guard the client's idempotency key, session or condition, or null
 * @param encodings describes the keys and values, which a typed topic or a selected schema may convert
 */
public record ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs,
    Validation validation, @Nullable ProduceGuard guard, RecordEncodings encodings, Handling handling) {
  public ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs, Validation validation) {
    this(topic, records, acks, timeoutMs, validation, null, RecordEncodings.BYTES, Handling.STANDARD);
  }

  public ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs) {
    this(topic, records, acks, timeoutMs, Validation.EACH_RECORD);
  }

  /** Returns this command with a guard, which raises its acks to {@link Acks#ALL}. */
  public ProduceCommand guardedBy(ProduceGuard given) {
    return new ProduceCommand(topic, records, Acks.ALL, timeoutMs, validation, given, encodings, handling);
  }

  public ProduceCommand withEncodings(RecordEncodings given) {
    return new ProduceCommand(topic, records, acks, timeoutMs, validation, guard, given, handling);
  }

  public ProduceCommand withValidation(Validation given) {
    return new ProduceCommand(topic, records, acks, timeoutMs, given, guard, encodings, handling);
  }

  public ProduceCommand withHandling(Handling given) {
    return new ProduceCommand(topic, records, acks, timeoutMs, validation, guard, encodings, given);
  }

  /** Returns this command with its records in their stored form. */
  ProduceCommand withRecords(ProducerRecords stored) {
    return new ProduceCommand(topic, stored, acks, timeoutMs, validation, guard, RecordEncodings.BYTES, handling);
  }
}
