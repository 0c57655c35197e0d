package io.ottla.broker.queue.core;

import io.ottla.common.record.Record;

/**
 * A leased record.
 *
 * @param partition the partition that workers see, which differs from the lease's for a redriven copy
 * @param deliveryCount the number of this delivery, counted from 1
 * @param leaseExpiresAtMs the earliest time at which the lease ends, in milliseconds since the epoch
 */
public record Message(Lease lease, int partition, Record record, int deliveryCount, long leaseExpiresAtMs) {
  public Message(Lease lease, Record record, int deliveryCount, long leaseExpiresAtMs) {
    this(lease, lease.partition(), record, deliveryCount, leaseExpiresAtMs);
  }
}
