package io.ottla.broker.runtime;

import io.ottla.broker.partition.FetchedPartition;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The answer to a follower: a header, and the records of all partitions. Immutable; any thread. */
public final class FetchReply {
  private final List<FetchedPartition> parts;
  private final boolean sessionGoesOn;

  FetchReply(List<FetchedPartition> parts, boolean sessionGoesOn) {
    this.parts = List.copyOf(parts);
    this.sessionGoesOn = sessionGoesOn;
  }

  /** What to say per partition. */
  public FetchResponse header() {
    List<FetchResponse.Partition> partitions = new ArrayList<>(parts.size());
    for (FetchedPartition part : parts) {
      partitions.add(part.wire());
    }
    return new FetchResponse(partitions, sessionGoesOn);
  }

  /** The records in the order of the header. */
  public List<ByteBuffer> records() {
    List<ByteBuffer> records = new ArrayList<>(parts.size());
    for (FetchedPartition part : parts) {
      ByteBuffer one = part.records();
      if (one != null) {
        records.add(one);
      }
    }
    return records;
  }
}
