package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.log.Batches;
import io.ottla.broker.log.TransactionalLogs;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.Header;
import io.ottla.common.record.Record;
import io.ottla.common.record.RecordBatch;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredBatchesTest {
  private static final long LEADER_TIME = Batches.NOW + 5;

  private static ByteBuffer at(long offset, ByteBuffer batch) {
    return Batches.stamped(batch, offset, 50);
  }

  private static ByteBuffer plain(long offset, String... records) {
    return at(offset, Batches.keyed(Compression.NONE, Batches.NOW, records));
  }

  private static ByteBuffer marker(long offset, long producerId, boolean commit) {
    return at(offset, new TransactionMarker(producerId, (short) 0, 0, 1, commit).toBatch(Batches.NOW));
  }

  private static StoredBatches stored(long from, List<Fetched.Aborted> aborted, ByteBuffer batches) {
    return StoredBatches.of(new Fetched(batches, aborted, 0, 1_000, 1_000), from, Long.MAX_VALUE, LEADER_TIME,
        Expansion.upTo(0));
  }

  private static StoredBatches stored(long from, ByteBuffer... batches) {
    return stored(from, List.of(), Batches.join(batches));
  }

  private static List<String> layout(StoredBatches stored) {
    return RecordBatches.verified(stored.batches()).stream()
        .map(batch -> batch.baseOffset() + "-" + batch.lastOffset() + " "
            + (batch.count() > 0 ? "records" : BatchCleaning.isHidden(batch.bytes(), 0) ? "hidden" : "gap"))
        .toList();
  }

  private static List<Record> records(ByteBuffer batches) {
    return RecordBatches.records(batches, 0, Long.MAX_VALUE);
  }

  private static ByteBuffer resealed(ByteBuffer batch) {
    return batch.putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNKNOWN")
  void aCommittedBatchKeepsItsRecordBytesAndLosesItsProducer(Compression compression) {
    ByteBuffer original = at(7, Batches.keyed(compression, Batches.NOW, "a=" + "x".repeat(500), "b"));
    original.putShort(BatchFormat.ATTRIBUTES,
        (short) (BatchFormat.attributes(original, 0) | BatchFormat.TRANSACTIONAL_BIT));
    BatchFormat.stampProducer(original, 0, 9, (short) 1, 4);
    RecordBatch batch = RecordBatches.verified(stored(7, original.duplicate()).batches()).getFirst();
    assertThat(batch.bytes().position(BatchFormat.RECORDS)).isEqualTo(original.position(BatchFormat.RECORDS));
    assertThat(batch.compression()).isEqualTo(compression);
    assertThat(List.of(batch.producerId(), batch.baseSequence(), batch.isTransactional()))
        .isEqualTo(List.of(-1L, -1, false));
  }

  @Test
  void abortedBatchesAndMarkersAreHiddenAndOnlyCompactionLeavesGaps() {
    StoredBatches stored = stored(0, List.of(new Fetched.Aborted(9, 0)),
        Batches.join(at(0, TransactionalLogs.batch(9, 0, 0, "a=1", "b=1")), marker(2, 9, false),
            at(3, TransactionalLogs.batch(9, 0, 2, "a=2")), marker(4, 9, true), plain(8, "c=3")));
    assertThat(layout(stored)).containsExactly("0-2 hidden", "3-3 records", "4-4 hidden", "5-7 gap", "8-8 records");
    assertThat(stored.hasGap()).isTrue();
    assertThat(BatchCleaning.isCompacted(stored.batches(), 0)).isFalse();
    assertThat(stored(4, marker(4, 9, true)).hasGap()).isFalse();
  }

  @Test
  void nothingIsStoredFromTheStableEndOnOrFromAnIncompleteBatch() {
    ByteBuffer batches = Batches.join(plain(0, "a=1"), plain(5, "b=2"));
    assertThat(StoredBatches.of(new Fetched(batches, List.of(), 0, 1, 6), 0, Long.MAX_VALUE, 0, Expansion.upTo(0))
        .end()).isEqualTo(1);
    for (int cut = 1; cut <= plain(5, "b=2").remaining(); cut++) {
      StoredBatches stored = stored(0, List.of(), batches.slice(0, batches.limit() - cut));
      assertThat(layout(stored)).containsExactly("0-0 records");
      assertThat(stored.problem()).isNull();
    }
  }

  @Test
  void onlyTheHeapLimitsTheHeadersOfARecord() {
    IntFunction<StoredBatches> withHeaders = count -> {
      BatchBuilder builder = new BatchBuilder(0);
      builder.add(Batches.NOW, null, null, Collections.nCopies(count, new Header("", null)));
      return stored(0, at(0, builder.build(Compression.NONE)));
    };
    // The REST API counts ten bytes for each header, so this many fit the default max.message.bytes.
    assertThat(layout(withHeaders.apply(104_858))).containsExactly("0-0 records");
    assertThat(withHeaders.apply(500_000).problem()).contains("500000 headers", "heap size");
  }

  @Test
  void aBatchThatStartsBelowTheLogEndIsRewrittenWithItsGuard() {
    WriteGuard guard = new WriteGuard.Session(new UUID(1, 2), Batches.NOW, 3, 4);
    BatchBuilder builder = new BatchBuilder(0);
    builder.guard(guard);
    IntStream.range(0, 4).forEach(i -> builder.add(Batches.NOW - i, null, new byte[500],
        List.of(new Header("h", new byte[] {(byte) i}))));
    ByteBuffer original = at(10, builder.build(Compression.ZSTD));
    StoredBatches stored = stored(12, original.duplicate());
    RecordBatch batch = RecordBatches.verified(stored.batches()).getFirst();
    assertThat(layout(stored)).containsExactly("12-13 records");
    assertThat(records(stored.batches())).isEqualTo(records(original).subList(2, 4));
    assertThat(List.of(batch.guard(), batch.compression(), batch.maxTimestamp()))
        .isEqualTo(List.of(guard, Compression.ZSTD, Batches.NOW - 2));
  }

  @Test
  void aMissingTimestampGetsTheLeadersTimeAndAWrongLargestOneIsCorrected() {
    BatchBuilder builder = new BatchBuilder(0);
    builder.leaderGivesTimes();
    builder.add(TimestampRules.NONE, null, new byte[1], List.of());
    builder.add(77, null, new byte[1], List.of());
    assertThat(records(stored(0, builder.build()).batches())).map(Record::timestamp).containsExactly(LEADER_TIME, 77L);
    ByteBuffer wrong = resealed(plain(0, "a=1").putLong(BatchFormat.MAX_TIMESTAMP, -1));
    assertThat(RecordBatches.verified(stored(0, wrong).batches()).getFirst().maxTimestamp()).isEqualTo(Batches.NOW);
  }

  @ParameterizedTest
  @ValueSource(ints = {0x80, 0x0100, BatchFormat.GUARDED_BIT, 0xFF80})
  void attributesThatKafkaIgnoresAreCleared(int attributes) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.add(Batches.NOW, null, new byte[1], List.of(new Header("h", new byte[1])));
    for (ByteBuffer plain : List.of(plain(0, "a=1"), at(0, builder.build(Compression.NONE)))) {
      ByteBuffer odd = resealed(Batches.join(plain.duplicate()).putShort(BatchFormat.ATTRIBUTES, (short) attributes));
      assertThat(stored(0, odd).batches()).isEqualTo(stored(0, plain).batches());
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 0", "1, 2, 3", "2, 1, 0", "-1, 0, 1", "0, 2, 2"})
  void recordsWithWrongOffsetsGetThoseThatTheirProducerWasTold(int first, int second, int third) {
    ByteBuffer right = plain(7, "a=1", "b=2", "c=3");
    ByteBuffer wrong = Batches.join(right.duplicate());
    int recordBytes = (right.remaining() - BatchFormat.RECORDS) / 3;
    int[] deltas = {first, second, third};
    for (int i = 0; i < deltas.length; i++) { // after the size, the attributes and the timestamp, in zigzag encoding
      wrong.put(BatchFormat.RECORDS + i * recordBytes + 3, (byte) ((deltas[i] << 1) ^ (deltas[i] >> 31)));
    }
    assertThat(records(stored(7, resealed(wrong).duplicate()).batches())).isEqualTo(records(right));
    assertThat(records(stored(8, wrong).batches())).isEqualTo(records(right).subList(1, 3));
  }

  @Test
  void anInvalidBatchEndsTheResultAndProvesNoGap() {
    ByteBuffer flipped = plain(5, "b=2");
    flipped.put(flipped.limit() - 2, (byte) 'x');
    for (ByteBuffer invalid : List.of(flipped, resealed(plain(5, "b=2", "c=3").putInt(BatchFormat.COUNT, 1)),
        resealed(plain(5, "b=2").putShort(BatchFormat.ATTRIBUTES, (short) 7)))) {
      assertThat(layout(stored(0, plain(0, "a=1"), invalid.duplicate()))).containsExactly("0-0 records");
      assertThatThrownBy(stored(1, invalid)::requireValidStart).hasMessageContaining("offset 1 cannot be stored");
    }
  }

  @Test
  void onlyAResponseThatEndsWithinItsFirstBatchLacksIt() {
    ByteBuffer two = Batches.join(plain(0, "a=1"), plain(1, "b=2"));
    for (int length = 0; length <= two.limit(); length++) {
      assertThat(new Fetched(two.slice(0, length), List.of(), 0, 2, 2).lacksFirstBatch())
          .isEqualTo(length > 0 && length < two.limit() / 2);
    }
  }

  @Test
  void aCorruptOffsetProvesNoHugeGap() {
    Fetched fetched = new Fetched(plain(1L << 50, "b=2"), List.of(), 0, Long.MAX_VALUE, Long.MAX_VALUE);
    StoredBatches stored = StoredBatches.of(fetched, 1, Long.MAX_VALUE, LEADER_TIME, Expansion.upTo(0));
    assertThatThrownBy(stored::requireValidStart).hasMessageContaining("do not continue the log");
  }

  @Test
  void noChangeOfAByteCausesAnythingButAProblem() {
    ByteBuffer original = at(3, Batches.keyed(Compression.NONE, Batches.NOW, "a=1", "b", "=c"));
    for (int at = BatchFormat.ATTRIBUTES; at < original.limit(); at++) {
      for (int value : new int[] {0, 1, 0x7F, 0x80, 0xFF}) {
        StoredBatches stored = stored(4, resealed(Batches.join(original.duplicate()).put(at, (byte) value)));
        assertThat(records(stored.batches())).map(Record::offset).isSorted()
            .allMatch(offset -> offset >= 4 && offset < stored.end());
      }
    }
  }
}
