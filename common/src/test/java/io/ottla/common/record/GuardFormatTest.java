package io.ottla.common.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GuardFormatTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final WriteGuard KEY = new WriteGuard.Key(new UUID(-1, 2), NOW, -3, -4, 5, 6, false);
  private static final Header OWN = new Header(GuardFormat.HEADER, new byte[] {1});

  private static ByteBuffer batch(WriteGuard guard, Compression compression) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.guard(guard);
    builder.leaderGivesTimes();
    builder.add(NOW, new byte[] {1}, new byte[500], List.of(OWN));
    builder.add(TimestampRules.NONE, new byte[] {2}, null, List.of());
    return LeaderTime.fill(builder.build(compression), NOW + 1);
  }

  private static RecordBatch view(ByteBuffer batch) {
    return RecordBatches.verified(batch).getFirst();
  }

  @ParameterizedTest
  @EnumSource(names = "UNKNOWN", mode = EnumSource.Mode.EXCLUDE)
  void aMarkerSurvivesTheLeadersRewritesAndIsHiddenFromReaders(Compression compression) {
    for (WriteGuard guard : List.of(KEY, new WriteGuard.Key(new UUID(1, 2), NOW, 0, 0, 0, 0, true),
        new WriteGuard.Session(new UUID(1, 2), NOW, (1L << 53) - 1, 7, -8))) {
      ByteBuffer stored = BatchCompression.recompress(batch(guard, compression), Compression.GZIP);
      BatchValidator.checkForAppend(stored, 0, stored.limit(), AppendLimits.DEFAULT, NOW);
      assertThat(view(stored).guard()).isEqualTo(guard);
      assertThat(RecordBatches.records(stored, 0, 2)).extracting(one -> one.headers())
          .containsExactly(List.of(OWN), List.of());
    }
  }

  @Test
  void aMarkerAddsAtMostTheDeclaredSizeAndAResetRemovesIt() {
    for (int headers : new int[] {0, 63, 64}) {
      BatchBuilder builder = new BatchBuilder(0);
      builder.guard(KEY);
      builder.add(NOW, null, null, Collections.nCopies(headers, new Header("", null)));
      ByteBuffer guarded = builder.finish(Compression.NONE);
      builder.add(NOW, null, null, Collections.nCopies(headers, new Header("", null)));
      assertThat(guarded.remaining() - builder.sizeInBytes()).isBetween(GuardFormat.BYTES,
          BatchBuilder.MAX_GUARD_BYTES);
      assertThat(view(guarded).guard()).isEqualTo(KEY);
      assertThat(view(builder.build()).guard()).isNull();
    }
  }

  @Test
  void aKafkaClientCannotSetTheBitAndItsCopyOfTheHeaderIsOrdinary() {
    ByteBuffer batch = batch(KEY, Compression.NONE);
    assertThatThrownBy(() -> BatchValidator.checkClientBatch(batch, AppendLimits.DEFAULT, Expansion.USUAL, NOW))
        .hasMessageContaining("may not set attributes 0x4000");

    batch.putShort(BatchFormat.ATTRIBUTES, (short) 0).putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
    BatchValidator.checkClientBatch(batch, AppendLimits.DEFAULT, Expansion.USUAL, NOW);
    assertThat(view(batch).guard()).isNull();
    assertThat(RecordBatches.records(batch, 0, 1).getFirst().headers()).hasSize(2);
  }

  @Test
  void compactionMovesTheMarkerToTheFirstRetainedRecordOrRemovesIt() {
    RecordBatch batch = view(batch(KEY, Compression.LZ4));
    for (int index = 0; index < 2; index++) {
      BitSet kept = new BitSet();
      kept.set(index);
      RecordBatch marked = view(BatchCleaning.retained(batch, kept, -1, KEY));
      RecordBatch unmarked = view(BatchCleaning.retained(batch, kept, -1, null));
      assertThat(marked.guard()).isEqualTo(KEY);
      assertThat(unmarked.guard()).isNull();
      assertThat(marked).containsExactlyElementsOf(RecordBatches.records(batch.bytes(), index, index + 1))
          .containsExactlyElementsOf(unmarked);
    }
  }

  @Test
  void aControlBatchKeepsTheMarkerAndTheOffsetsButHasNoVisibleRecord() {
    ByteBuffer control = BatchCleaning.guardOnly(view(batch(KEY, Compression.GZIP)), KEY);
    assertThat(view(control).guard()).isEqualTo(KEY);
    assertThat(view(control).nextOffset()).isEqualTo(2);
    assertThat(view(control).maxTimestamp()).isEqualTo(NOW + 1);
    assertThat(RecordBatches.records(control, 0, 2)).isEmpty();
    assertThat(RecordBatches.anyData(control)).isFalse();
  }

  @Test
  void kafkasLibraryReadsGuardedBatchesAndTheControlBatch() {
    var data = MemoryRecords.readableRecords(batch(KEY, Compression.ZSTD)).batches().iterator().next();
    data.ensureValid();
    assertThat(data.iterator().next().headers()).hasSize(2);

    var control = MemoryRecords.readableRecords(BatchCleaning.guardOnly(view(batch(KEY, Compression.NONE)), KEY))
        .batches().iterator().next();
    control.ensureValid();
    assertThat(control.isControlBatch()).isTrue();
    assertThat(control.iterator().next().offset()).isEqualTo(1);
    assertThat(ControlRecordType.parse(control.iterator().next().key())).isEqualTo(ControlRecordType.UNKNOWN);
  }
}
