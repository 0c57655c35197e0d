package io.ottla.broker.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.record.Compression;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PendingProduceTest {
  @Test
  void recordsThatOutliveTheirRequestMakeTheSameBatchWithoutItsBody() {
    byte[] body = "k0v0k1v1k2v2".getBytes(UTF_8);
    ProducerRecords all = new ProducerRecords(0);
    for (int i = 0; i < 3; i++) {
      all.add(ProducerRecords.NONE, i == 0 ? ProducerRecords.NONE : i,
          new ProducerRecords.Bytes().set(body, 4 * i, 4 * i + 2),
          new ProducerRecords.Bytes().set(body, 4 * i + 2, 4 * i + 4), List.of(new Header("h", null)));
    }
    PendingProduce produce = new PendingProduce(new PendingProduce.Part(all, new int[] {0, 2}), 100, 1_000,
        Compression.NONE, Acks.ALL, 0, List.of());
    SharedBatch batch = new SharedBatch(List.of(produce));
    ByteBuffer before = batch.encode(null);
    produce.outliveRequest();
    Arrays.fill(body, (byte) 0);
    assertThat(batch.encode(null)).isEqualTo(before);
  }
}
