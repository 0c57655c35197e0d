package io.ottla.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against batches that Kafka's client has written. */
class BatchReaderTest {
  private static final String LONG = "x".repeat(20_000);

  private final List<String> read = new ArrayList<>();
  private final BatchReader reader = new BatchReader((key, value) -> read.add(text(key) + "=" + text(value)));

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "null" : new String(bytes, UTF_8);
  }

  private static ByteBuffer batch(String value) {
    Header[] headers = {new RecordHeader("trace", new byte[3])};
    return MemoryRecords
        .withRecords(Compression.NONE, new SimpleRecord(1, "k".getBytes(UTF_8), value.getBytes(UTF_8), headers),
            new SimpleRecord(1L << 40, null, new byte[0]))
        .buffer();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 12, 1_000, 100_000})
  void allRecordsAreFoundHoweverTheBytesAreCut(int piece) {
    ByteBuffer all = ByteBuffer.allocate(30_000).put(batch("a")).put(batch(LONG)).put(batch("b")).flip();
    for (int at = 0; at < all.limit(); at += piece) {
      reader.accept(all.slice(at, Math.min(piece, all.limit() - at)));
    }
    assertThat(read).containsExactly("k=a", "null=", "k=" + LONG, "null=", "k=b", "null=");
  }

  @Test
  void aChangedByteEndsTheRun() {
    ByteBuffer batch = batch(LONG).put(1_000, (byte) 'y');
    assertThatThrownBy(() -> reader.accept(batch)).hasMessageContaining("wrong checksum");
    assertThat(read).isEmpty();
  }
}
