package io.ottla.broker.runtime;

import io.ottla.broker.partition.FetchedPartition;
import io.ottla.common.wire.replica.FetchResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A fetch response for a follower, consisting of a header and the records of all partitions. Immutable. */
public final class FetchReply {
  private final List<FetchedPartition> parts;
  private final boolean sessionContinues;

  FetchReply(List<FetchedPartition> parts, boolean sessionContinues) {
    this.parts = List.copyOf(parts);
    this.sessionContinues = sessionContinues;
  }

  public FetchResponse header() {
    List<FetchResponse.Partition> partitions = new ArrayList<>(parts.size());
    for (FetchedPartition part : parts) {
      partitions.add(part.wire());
    }
    return new FetchResponse(partitions, sessionContinues);
  }

  /** Returns the records in the order of the header's entries. */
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
