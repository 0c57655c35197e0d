package io.ottla.broker.queue.core;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;

/** The {@link Lease leases} of one holder on the offsets from {@code first} to {@code last}, both inclusive. */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
@JsonPropertyOrder({"generation", "partition", "first", "last", "holder"})
public record LeaseRange(int generation, int partition, long first, long last, long holder) {
  public static LeaseRange of(Lease lease) {
    return new LeaseRange(lease.generation(), lease.partition(), lease.offset(), lease.offset(), lease.holder());
  }

  public long count() {
    return last - first + 1;
  }

  public LeaseRange slice(long from, long to) {
    return new LeaseRange(generation, partition, from, to, holder);
  }

  Lease leaseAt(long offset) {
    return new Lease(generation, partition, offset, holder);
  }
}
