package io.ottla.broker.records.produce;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that one client request produces to one topic.
 *
 * @param records the records in request order, which is preserved within each partition
 * @param timeoutMs how long the whole request may take before its outcome is reported as unknown
 * @param guard the client's idempotency key, session or condition, or null
 */
public record ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs,
    Validation validation, @Nullable ProduceGuard guard) {
  public ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs, Validation validation) {
    this(topic, records, acks, timeoutMs, validation, null);
  }

  public ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs) {
    this(topic, records, acks, timeoutMs, Validation.EACH_RECORD);
  }

  /** Returns this command with a guard, which raises its acks to {@link Acks#ALL}. */
  public ProduceCommand guardedBy(ProduceGuard given) {
    return new ProduceCommand(topic, records, Acks.ALL, timeoutMs, validation, given);
  }
}
