package io.ottla.common.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionMarkerTest {
  private static final long NOW = 1_700_000_000_000L;

  private static ByteBuffer transactional(long producerId, long... timestamps) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.producer(producerId, (short) 2, 5);
    builder.transactional();
    builder.leaderGivesTimes();
    for (long timestamp : timestamps) {
      builder.add(timestamp, null, new byte[200], List.of());
    }
    return builder.build();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void kafkaReadsAMarkerAndItsMarkersAreReadWithoutASerial(boolean commit) {
    TransactionMarker marker = new TransactionMarker(1L << 40, Short.MAX_VALUE, 9, 1L << 33, commit);
    ByteBuffer batch = marker.toBatch(NOW);
    assertThat(TransactionMarker.read(batch, 0)).isEqualTo(marker);

    var decoded = MemoryRecords.readableRecords(batch).batches().iterator().next();
    decoded.ensureValid();
    assertThat(decoded.isControlBatch() && decoded.isTransactional()).isTrue();
    assertThat(decoded.baseSequence()).isEqualTo(-1);
    var expected = new EndTransactionMarker(commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 9);
    assertThat(EndTransactionMarker.deserialize(decoded.iterator().next())).isEqualTo(expected);

    ByteBuffer kafkas = MemoryRecords.withEndTransactionMarker(0, NOW, 1, 7, (short) 3, expected).buffer();
    assertThat(TransactionMarker.read(kafkas, 0)).isEqualTo(new TransactionMarker(7, (short) 3, 9, 0, commit));
  }

  @Test
  void aRecordThatLooksLikeAMarkerIsData() {
    ByteBuffer batch = new TransactionMarker(7, (short) 0, 0, 1, true).toBatch(NOW);
    batch.putShort(BatchFormat.ATTRIBUTES, (short) BatchFormat.TRANSACTIONAL_BIT);
    assertThat(TransactionMarker.read(batch, 0)).isNull();
  }

  @Test
  void aProducerMaySendNeitherAMarkerNorATransactionalBatchWithoutItsId() {
    BatchValidator.checkClientBatch(transactional(7, NOW), AppendLimits.DEFAULT, Expansion.USUAL, NOW);
    for (ByteBuffer batch : List.of(transactional(-1, NOW),
        new TransactionMarker(7, (short) 0, 0, 1, true).toBatch(NOW))) {
      assertThatThrownBy(() -> BatchValidator.checkClientBatch(batch, AppendLimits.DEFAULT, Expansion.USUAL, NOW))
          .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
      assertThatThrownBy(() -> BatchValidator.checkForAppend(batch, 0, batch.limit(), AppendLimits.DEFAULT, NOW))
          .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST));
    }
  }

  @Test
  void everyRewriteOfABatchKeepsItInItsTransaction() {
    RecordBatch whole = RecordBatches.verified(transactional(7, NOW, NOW)).getFirst();
    BitSet second = new BitSet();
    second.set(1);
    assertThat(List.of(LeaderTime.fill(transactional(7, TimestampRules.NONE), NOW),
        LeaderTime.fill(transactional(7, NOW, TimestampRules.NONE), NOW),
        BatchCompression.recompress(transactional(7, NOW), Compression.GZIP), BatchCleaning.retained(whole, second, -1),
        BatchCleaning.emptied(whole)))
        .allMatch(batch -> BatchFormat.isTransactional(batch, 0) && BatchFormat.producerId(batch, 0) == 7);
  }

  @Test
  void aBuilderForgetsTheTransactionWhenItIsReset() {
    BatchBuilder builder = new BatchBuilder(0);
    builder.transactional();
    builder.reset();
    builder.add(NOW, null, null, List.of());
    assertThat(BatchFormat.isTransactional(builder.build(), 0)).isFalse();
  }
}
