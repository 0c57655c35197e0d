package io.ottla.broker.queue.core;

import org.jspecify.annotations.Nullable;

/**
 * A dead record that must be copied to the dead-letter topic.
 *
 * @param lease the record's last delivery, which identifies this death across failovers
 * @param rejected true if a worker rejected the record, false if its last allowed delivery failed or it had none
 * @param letter the dead letter from which the record was redriven, or null
 */
public record DeadRecord(Lease lease, int deliveryCount, boolean rejected, String reason,
    @Nullable LetterPosition letter) {
  /** Returns the value of the dead letter's header {@code cause}. */
  public String cause() {
    if (lease.holder() < Entry.RETURNED) { // see QueuePartition.failFilter
      return "filter_error";
    }
    return rejected ? "rejected" : deliveryCount == 0 ? "invalid_delivery_time" : "max_deliveries";
  }
}
