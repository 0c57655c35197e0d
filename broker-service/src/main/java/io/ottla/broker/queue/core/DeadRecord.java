package io.ottla.broker.queue.core;

/**
 * A dead record that must be copied to the dead-letter topic.
 *
 * @param lease the record's last delivery, which identifies this death across failovers
 * @param rejected true if a worker rejected the record, false if its last allowed delivery failed or it had none
 */
public record DeadRecord(Lease lease, int deliveryCount, boolean rejected, String reason) {
  /** Returns the value of the dead letter's header {@code cause}. */
  public String cause() {
    return rejected ? "rejected" : deliveryCount == 0 ? "invalid_delivery_time" : "max_deliveries";
  }
}
