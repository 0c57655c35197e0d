package io.ottla.broker.gateway.produce;

import java.util.List;

/**
 * The records that one client request produces to one topic.
 *
 * @param records the records in request order, which is preserved within each partition
 * @param timeoutMs how long the whole request may take before its outcome is reported as unknown
 */
public record ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs,
    Validation validation) {
  public ProduceCommand(String topic, List<ProducerRecord> records, Acks acks, int timeoutMs) {
    this(topic, records, acks, timeoutMs, Validation.EACH_RECORD);
  }
}
