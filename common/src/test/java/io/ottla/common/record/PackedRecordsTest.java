package io.ottla.common.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Records come out as they went in: null, empty, small and large parts, with headers and without. */
class PackedRecordsTest {
  private final Random random = new Random(3);

  private byte @Nullable [] part() {
    int size = new int[] {-1, 0, 1, 100, 700, 3_000}[random.nextInt(6)];
    byte[] bytes = new byte[Math.max(0, size)];
    random.nextBytes(bytes);
    return size < 0 ? null : bytes;
  }

  @Test
  void recordsOfABatchStayWhatTheyAre() {
    List<Record> records = new ArrayList<>();
    BatchBuilder batch = new BatchBuilder(0);
    for (int i = 0; i < 1_000; i++) {
      Record one = new Record(i, 5_000L - i, part(), part(),
          i % 7 == 3 ? List.of(new Header("h" + i, part())) : List.of());
      records.add(one);
      batch.add(one.timestamp(), one.key(), one.value(), one.headers());
    }
    PackedRecords.Builder builder = new PackedRecords.Builder();
    RecordBatches.visit(batch.build(), 0, records.size(), RecordMemory.UNLIMITED, cursor -> {
      builder.add(cursor, cursor.headers());
      return true;
    });
    assertThat(builder.build()).containsExactlyElementsOf(records);
    assertThat(PackedRecords.of(records).subList(100, 900).subList(5, 50))
        .containsExactlyElementsOf(records.subList(105, 150));
  }
}
