package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.error;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.LargeBatchMemory;
import io.ottla.broker.records.fetch.RecordPage;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A compressed batch may expand to the topic's max.message.bytes. */
@Timeout(120)
@Tag("always")
class LargeRecordsTest {
  private static final int LIMIT = 18 << 20;
  private static final String LARGE = '"' + "x".repeat(17 << 20) + '"';

  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);
  /** The budget of the default heap. */
  private final MemoryBudget budget = new MemoryBudget(128 << 20);

  LargeRecordsTest() {
    broker.create("t", 1);
    configure(LIMIT, null);
    client.memory = budget.open(MemoryUse.PRODUCE);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  /** Every batch gets its own segment. */
  private void configure(int maxMessageBytes, @Nullable Compression codec) {
    broker.configure("t", 100, new AppendLimits(maxMessageBytes, AppendLimits.DEFAULT.times(), true), codec);
  }

  private static ByteBuffer batch(Compression codec, String... keysAndValues) {
    BatchBuilder builder = new BatchBuilder(100);
    for (int i = 0; i < keysAndValues.length; i += 2) {
      builder.add(TestBroker.NOW + i, keysAndValues[i].getBytes(UTF_8), keysAndValues[i + 1].getBytes(UTF_8),
          List.of());
    }
    return builder.build(codec);
  }

  private static ByteBuffer batch(byte[] value) {
    BatchBuilder builder = new BatchBuilder(100);
    builder.add(TestBroker.NOW, new byte[1], value, List.of());
    return builder.build(Compression.ZSTD);
  }

  private Errors produce(ByteBuffer batch) {
    return error(client.produce("t", batch));
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
  void anAcceptedBatchStaysReadableAfterTheLimitIsLowered(Compression codec) {
    ByteBuffer large = batch(codec, "a", "1", "b", LARGE);
    assertThat(produce(large)).isEqualTo(Errors.NONE);
    assertThat(client.memory.bytes()).as("the decompressed records are released").isLessThan(1 << 20);
    configure(LARGE.length(), null);
    assertThat(produce(large)).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    assertThat(broker.values("t").equals(List.of("1", LARGE))).isTrue();
  }

  @Test
  void aLargeBatchIsRecompressedSearchedAndCompacted() {
    configure(LIMIT, Compression.LZ4);
    produce(batch(Compression.ZSTD, "a", "1", "b", LARGE));
    configure(Expansion.USUAL_BYTES / 16, null);
    produce(batch(Compression.NONE, "a", "2"));
    produce(batch(Compression.NONE, "c", "3"));
    assertThat(broker.log("t").reader().offsetForTimestamp(TestBroker.NOW + 1, 4).orElseThrow().offset()).isOne();
    broker.compact("t");
    assertThat(broker.values("t")).map(String::length).startsWith(LARGE.length());
  }

  @Test
  void theLeaderDoesNotCompressALargeBatch() {
    // With these limits, a compressed copy of the batch would be unreadable.
    broker.configure("t", 100, new AppendLimits(LIMIT, AppendLimits.DEFAULT.times(), true, Expansion.USUAL_BYTES),
        Compression.LZ4);
    assertThat(produce(batch(Compression.NONE, "b", LARGE))).isEqualTo(Errors.NONE);
    assertThat(broker.values("t").equals(List.of(LARGE))).isTrue();
  }

  @Test
  void theCompressedSizeCountsTowardsTheLimitOfTheHeap() {
    client.memory = new MemoryBudget(68 << 20).open(MemoryUse.PRODUCE);
    byte[] value = new byte[17 << 20];
    ByteBuffer compressible = batch(value);
    byte[] noise = new byte[8 << 20];
    new Random(1).nextBytes(noise);
    System.arraycopy(noise, 0, value, 0, noise.length);
    assertThat(client.produce("t", batch(value)).errorMessage()).endsWith("raise the broker's heap size");
    assertThat(produce(compressible)).isEqualTo(Errors.NONE);
    configure(LIMIT, Compression.SNAPPY);
    assertThat(client.produce("t", compressible).errorMessage()).endsWith("raise the broker's heap size");
  }

  @Test
  void theSchemaAppliesToALargeBatch() {
    broker.metadata.add(new FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    broker.metadata.add(new SchemaRecord(broker.id("t", 0).topicId(), 1, "{\"type\":\"string\"}"));
    String part = '"' + "x".repeat(500_000) + '"';
    String[] records = new String[70];
    Arrays.setAll(records, i -> i % 2 == 0 ? "k" : part);
    assertThat(produce(batch(Compression.ZSTD, records))).isEqualTo(Errors.NONE);
    records[68] = "k".repeat(part.length());
    records[69] = "1";
    assertThat(produce(batch(Compression.ZSTD, records))).isEqualTo(Errors.INVALID_RECORD);
  }

  @Test
  void theDecompressedRecordsAreChargedToTheMemoryBudget() {
    ByteBuffer large = batch(Compression.ZSTD, "b", LARGE);
    try (HeldMemory other = budget.open(MemoryUse.READ)) {
      other.holdAnyway(budget.limit() - LIMIT);
      assertThat(produce(large)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }
    assertThat(produce(large)).isEqualTo(Errors.NONE);
    client.memory = new MemoryBudget(32 << 20).open(MemoryUse.PRODUCE);
    assertThat(client.produce("t", large).errorMessage()).endsWith("raise the broker's heap size");
  }

  @Test
  void aReadReservesTheDecompressedRecordsAndSucceedsWithASmallerBudgetThanTheLeaderHad() {
    ByteBuffer large = batch(Compression.ZSTD, "b", LARGE);
    MemoryBudget small = new MemoryBudget(42 << 20);
    try (HeldMemory read = small.open(MemoryUse.READ); HeldMemory other = small.open(MemoryUse.PRODUCE)) {
      RecordPage page = new RecordPage(1, 1, read);
      other.hold(small.largestHolding() - (1 << 20));
      assertThatThrownBy(() -> RecordBatches.visit(large, 0, 1, LargeBatchMemory.of(read), _ -> true))
          .hasMessage(HeldMemory.busy().getMessage());
      other.hold(0);
      RecordBatches.visit(large, 0, 1, LargeBatchMemory.of(read), page::add);
      assertThat(page.records().size()).isOne();
      assertThat(read.bytes()).as("only the page stays reserved").isLessThan(LIMIT);
    }
  }

  @Test
  void aBrokerDoesNotCompressALargeBatchThatItBuilds() {
    BatchBuilder builder = new BatchBuilder(100);
    builder.add(TestBroker.NOW, null, LARGE.getBytes(UTF_8), List.of());
    assertThat(BatchFormat.compression(builder.finish(Compression.ZSTD))).isEqualTo(Compression.NONE);
  }
}
