package io.ottla.common.wire.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The body of a {@link ReplicaCalls#REPORT} message, with which a follower confirms {@linkplain Push pushes}. The
 * offsets only increase while the pushes of one fetch request continue, so reports may arrive in any order.
 */
public record Report(String clusterId, int brokerId, long brokerEpoch, List<Partition> partitions) {
  /** See {@link Push.Partition#fetchSeq} and {@link FetchRequest.Partition}. */
  public record Partition(UUID topicId, int partition, long fetchSeq, long durableOffset, long highWatermark,
      long logStartOffset, boolean hasReaders) {}

  public ByteBuffer encode() {
    FieldWriter out = new FieldWriter().string(clusterId).int32(brokerId).int64(brokerEpoch).int32(partitions.size());
    for (Partition one : partitions) {
      out.uuid(one.topicId()).int32(one.partition()).int64(one.fetchSeq()).int64(one.durableOffset())
          .int64(one.highWatermark()).int64(one.logStartOffset()).flag(one.hasReaders());
    }
    return out.finish();
  }

  public static Report decode(byte[] body) throws IOException {
    FieldReader in = new FieldReader(body, 0);
    String clusterId = in.string();
    int brokerId = in.int32();
    long brokerEpoch = in.int64();
    List<Partition> partitions = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      partitions.add(new Partition(in.uuid(), in.index(), in.int64(), in.int64(), in.int64(), in.int64(), in.flag()));
    }
    return new Report(clusterId, brokerId, brokerEpoch, partitions);
  }
}
