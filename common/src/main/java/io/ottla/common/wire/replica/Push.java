package io.ottla.common.wire.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The new records and high watermarks that a leader sends to one fetcher of a follower without a request. A push may
 * be lost. It needs metadata level 6.
 *
 * @param fetcher see {@link FetchRequest.Session#fetcher}
 * @param partitions has each partition at most once
 */
public record Push(int leaderId, int fetcher, List<Partition> partitions) {
  /** The size of a partition's entry in the header. */
  private static final int ENTRY_BYTES = 56;

  /**
   * @param fetchSeq the {@link FetchRequest#requestSeq} of the request that started this partition's pushes
   * @param offset the log end offset that the follower must have
   * @param lastEpoch the leader epoch that the follower's last record must have
   * @param batches the stored batches that follow {@code offset}; may be empty
   */
  public record Partition(UUID topicId, int partition, long fetchSeq, int leaderEpoch, long offset, int lastEpoch,
      long highWatermark, ByteBuffer batches) {}

  /** Returns the header, followed by the batches of each partition. */
  public ByteBuffer[] encode() {
    FieldWriter out = new FieldWriter().int32(leaderId).int32(fetcher).int32(partitions.size());
    ByteBuffer[] body = new ByteBuffer[1 + partitions.size()];
    for (int i = 0; i < partitions.size(); i++) {
      Partition one = partitions.get(i);
      out.uuid(one.topicId()).int32(one.partition()).int64(one.fetchSeq()).int32(one.leaderEpoch()).int64(one.offset())
          .int32(one.lastEpoch()).int64(one.highWatermark()).int32(one.batches().remaining());
      body[1 + i] = one.batches();
    }
    body[0] = out.finish();
    return body;
  }

  /** Decodes a push, whose batches are slices of {@code body}. */
  public static Push decode(byte[] body) throws IOException {
    FieldReader in = new FieldReader(body, 0);
    int leaderId = in.int32();
    int fetcher = in.int32();
    int count = in.count();
    FieldReader batches = in.skipping((long) count * ENTRY_BYTES);
    List<Partition> partitions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      partitions.add(new Partition(in.uuid(), in.index(), in.int64(), in.int32(), in.int64(), in.int32(), in.int64(),
          batches.bytes(in.int32())));
    }
    return new Push(leaderId, fetcher, partitions);
  }
}
