package io.ottla.broker.queue.core;

/**
 * A dead record that must be copied to the dead-letter topic.
 *
 * @param lease the record's last delivery, which identifies this death across failovers
 * @param rejected true if a worker rejected the record, false if its last allowed delivery failed
 */
public record DeadRecord(Lease lease, int deliveryCount, boolean rejected, String reason) {}
