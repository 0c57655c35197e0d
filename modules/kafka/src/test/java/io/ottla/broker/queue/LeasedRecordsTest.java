package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.CoveringBatches.Range;
import io.ottla.broker.queue.ShareFixture.Item;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Header;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the reduced batches of share fetches with the decoder of Kafka's client. */
class LeasedRecordsTest {
  private static ByteBuffer batch(long baseOffset, int count, Compression compression) {
    Random random = new Random(baseOffset);
    BatchBuilder builder = new BatchBuilder(0);
    for (int i = 0; i < count; i++) {
      byte[] noise = new byte[300];
      random.nextBytes(noise);
      byte[] key = {(byte) (i % 5)};
      builder.add(random.nextInt(10_000), key, Arrays.copyOf(noise, 1_000), List.of(new Header("h" + i, key)));
    }
    ByteBuffer batch = builder.build(compression);
    BatchFormat.stamp(batch, 0, baseOffset, 7);
    return batch;
  }

  /** Returns what a consumer sees of each record, by offset. */
  private static SortedMap<Long, List<Object>> decode(ByteBuffer batches) {
    SortedMap<Long, List<Object>> records = new TreeMap<>();
    for (var batch : MemoryRecords.readableRecords(batches.duplicate()).batches()) {
      batch.ensureValid();
      batch.forEach(one -> records.put(one.offset(), List.of(one.key(), one.value(), one.timestamp(),
          List.of(one.headers()), batch.timestampType(), batch.partitionLeaderEpoch())));
    }
    return records;
  }

  private static List<Long> carried(ByteBuffer stored, Range... leased) {
    SortedMap<Long, List<Object>> records = decode(LeasedRecords.of(stored, List.of(leased), HeldMemory.unlimited()));
    assertThat(decode(stored)).containsAllEntriesOf(records);
    return List.copyOf(records.keySet());
  }

  @Test
  void anOrderedQueueSendsEachRecordOfALargeBatchOnce() {
    ShareFixture fixture = new ShareFixture(new QueueRules(),
        new QueueSettings(ShareFixture.LEASE_MS, 4, List.of(0L), null, 2_000).withOrdering(true));
    fixture.storedBatches = batch(0, 500, Compression.NONE);
    RecordBatches.records(fixture.storedBatches, 0, 500)
        .forEach(record -> fixture.broker.topics.append(SimTopics.WORK, 0, record));
    ShareFixture.Consumer consumer = fixture.connect();

    List<Long> received = new ArrayList<>();
    List<Item> accepted = List.of();
    int bytes = 0;
    for (int fetch = 0; fetch < 100; fetch++) {
      ShareFetchResponseData response = consumer.send(consumer.request(500, List.of(0), accepted));
      var records = (MemoryRecords) response.responses().iterator().next().partitions().getFirst().records();
      received.addAll(decode(records.buffer()).keySet());
      bytes += records.sizeInBytes();
      accepted =
          ShareFixture.acquired(response).stream().map(one -> new Item(0, one.offset(), ShareFixture.ACCEPT)).toList();
    }
    assertThat(received).hasSize(500).doesNotHaveDuplicates();
    assertThat(bytes).isLessThan(fixture.storedBatches.remaining() * 102 / 100);
  }

  @ParameterizedTest
  @EnumSource(value = Compression.class, mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
  void aBatchStaysWholeOnlyIfMostOfItIsLeased(Compression compression) {
    ByteBuffer stored = ByteBuffer.allocate(50_000).put(batch(10, 10, compression)).put(batch(20, 3, compression))
        .put(batch(23, 10, compression)).flip();

    assertThat(carried(stored, new Range(12, 12), new Range(19, 20), new Range(22, 24), new Range(32, 40)))
        .containsExactly(12L, 19L, 20L, 21L, 22L, 23L, 24L, 32L);
  }

  @Test
  void aCompactedBatchIsReducedByOffset() {
    BitSet survivors = new BitSet();
    survivors.set(4, 20);
    ByteBuffer stored =
        BatchCleaning.retained(RecordBatches.verified(batch(0, 20, Compression.NONE)).getFirst(), survivors, 99_000);

    assertThat(carried(stored, new Range(3, 5))).containsExactly(4L, 5L);
    assertThat(carried(stored, new Range(3, 3))).as("no leased record is left").hasSize(16);
  }

  @Test
  void theRecordsKeepTheirLogAppendTime() {
    ByteBuffer stored = batch(0, 10, Compression.NONE);
    stored.putShort(BatchFormat.ATTRIBUTES, (short) BatchFormat.LOG_APPEND_TIME_BIT);
    stored.putInt(BatchFormat.CRC, BatchFormat.computeCrc(stored, 0));

    assertThat(carried(stored, new Range(3, 4))).containsExactly(3L, 4L);
  }

  @Test
  void withoutMemoryTheBatchStaysWhole() {
    ByteBuffer stored = batch(0, 10, Compression.NONE);
    HeldMemory closed = HeldMemory.unlimited();
    closed.close();

    assertThat(decode(LeasedRecords.of(stored, List.of(new Range(3, 4)), closed))).hasSize(10);
  }
}
