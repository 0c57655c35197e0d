package io.ottla.broker.records.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.ReadOutcome;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where {@code max_records} ends a page of batches with three records each. */
class BatchPageTest {
  private static ByteBuffer batch(long baseOffset) {
    BatchBuilder builder = new BatchBuilder(128);
    for (int i = 0; i < 3; i++) {
      builder.add(1, null, new byte[1], List.of());
    }
    ByteBuffer batch = builder.build();
    BatchFormat.stamp(batch, batch.position(), baseOffset, 0);
    return batch;
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "5, 3", "6, 6", "100, 6"})
  void aPageEndsBetweenTwoBatchesAndNeverBeforeTheFirst(int maxRecords, int nextOffset) {
    // as in a forwarded response, a header precedes the batches
    ByteBuffer batches = ByteBuffer.allocate(1_000).position(7).put(batch(0)).put(batch(3)).flip().position(7);

    BatchPage page = BatchPage.of(new ReadOutcome.Ok(1, batches, 6, 0, 0), maxRecords, new UUID(1, 1));

    assertThat(page.startOffset()).isEqualTo(1);
    assertThat(page.nextOffset()).isEqualTo(nextOffset);
    assertThat(RecordBatches.records(page.batches(), 0, 9)).hasSize(nextOffset);
  }
}
