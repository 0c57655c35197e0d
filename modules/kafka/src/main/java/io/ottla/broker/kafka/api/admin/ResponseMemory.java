package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.kafka.api.KafkaCall;

/** Charges a response to the memory budget before the handler builds it. */
final class ResponseMemory {
  /** Smaller responses are not charged, so that clients can refresh their metadata while the budget is exhausted. */
  private static final int UNCHARGED_BYTES = 8 * 1024;

  private ResponseMemory() {
  }

  /** Charges a response whose size depends on the request. Throws BUSY if the memory is not available. */
  static void charge(KafkaCall call, long bytes) {
    if (bytes > UNCHARGED_BYTES) {
      call.memory().add(bytes);
    }
  }

  /**
   * Charges a response whose size depends on the cluster. The client cannot request less, so a response that exceeds
   * the whole budget is still built if no other request holds memory.
   */
  static void chargeUpToAll(KafkaCall call, long bytes) {
    if (bytes > UNCHARGED_BYTES) {
      call.memory().addUpToAll(bytes);
    }
  }
}
