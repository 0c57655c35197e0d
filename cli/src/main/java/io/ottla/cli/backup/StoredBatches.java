package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Reads the headers of a partition's record batches, which show the producers and the effects of compaction.
 *
 * @param topicId the topic's id, or an empty string to accept any
 */
record StoredBatches(ClusterClient client, Partition partition, String topicId) {
  private static final String BATCHES = "application/vnd.kafka.records.v1+octet-stream";
  private static final int PAGE_BYTES = 1 << 20;
  private static final int GONE = 410;
  // The positions of fields in the header of a Kafka record batch, which starts with its base offset.
  private static final int LENGTH = 8;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int BASE_TIMESTAMP = 27;
  private static final int PRODUCER_ID = 43;
  private static final int COUNT = 57;

  /**
   * @param end the offset after the batch
   * @param compacted whether compaction has removed some or all of its records
   */
  record Batch(long first, long end, long producerId, boolean compacted) {}

  /**
   * Visits the batches that start below {@code end}, from the one that contains {@code start}.
   *
   * @param end at most an earlier high watermark
   */
  void forEach(long start, long end, Consumer<Batch> visitor) {
    long next = start;
    while (next < end) {
      Reply page = client.read("/topics/" + ClusterClient.segment(partition.topic()) + "/partitions/"
          + partition.number() + "/records?isolation=read_uncommitted&timeout=1000&max_bytes=" + PAGE_BYTES
          + "&offset=" + next + (topicId.isEmpty() ? "" : "&topic_id=" + topicId), BATCHES);
      if (page.status() == GONE) {
        next = Math.max(next + 1, new Topics(client).offsets(partition.topic(), partition.number()).beginning());
        continue;
      }
      ByteBuffer batches = ByteBuffer.wrap(ClusterClient.checked(page).body());
      for (int at = 0; at < batches.limit() && batches.getLong(at) < end;) {
        visitor.accept(batch(batches, at));
        at += LENGTH + Integer.BYTES + batches.getInt(at + LENGTH);
      }
      long after = page.headers().firstValueAsLong("Next-Offset").orElseThrow();
      if (after <= next) {
        throw new CommandFailure(ExitCode.FAILED,
            partition + " ends at offset " + next + ", although it ended at " + end + " earlier in the backup",
            "an unclean election may have truncated it; run the backup again in an empty directory");
      }
      next = after;
    }
  }

  private static Batch batch(ByteBuffer batches, int at) {
    long first = batches.getLong(at);
    long offsets = batches.getInt(at + LAST_OFFSET_DELTA) + 1L;
    long producerId = batches.getLong(at + PRODUCER_ID);
    int count = batches.getInt(at + COUNT);
    // The placeholder for transaction markers has the base timestamp 0, and the one for compacted records has -1.
    boolean markers = count == 0 && producerId < 0 && batches.getLong(at + BASE_TIMESTAMP) == 0;
    return new Batch(first, first + offsets, producerId, count < offsets && !markers);
  }
}
