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
  private final int copyBytes;

  FetchReply(List<FetchedPartition> parts, boolean sessionContinues) {
    this(parts, sessionContinues, 0);
  }

  /** @param copyBytes the size of the records that have passed the replication throttle */
  FetchReply(List<FetchedPartition> parts, boolean sessionContinues, int copyBytes) {
    this.copyBytes = copyBytes;
    this.parts = List.copyOf(parts);
    this.sessionContinues = sessionContinues;
  }

  public FetchResponse header() {
    List<FetchResponse.Partition> partitions = new ArrayList<>(parts.size());
    for (FetchedPartition part : parts) {
      partitions.add(part.wire());
    }
    return new FetchResponse(partitions, sessionContinues, copyBytes == 0 ? null : copyBytes);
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
