package io.ottla.broker.log.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.golden.GoldenFile;
import io.ottla.broker.log.producer.ProducerEntry.LastMarker;
import io.ottla.common.error.OttlaException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProducerPageTest {
  private static final long NOW = 1_000_000;

  private static ProducerEntry closed(long writtenMs) {
    return new ProducerEntry((short) 2, List.of(new ProducerBatch(3, 4, 10, 11), new ProducerBatch(5, 5, 14, 14)),
        ProducerEntry.NOT_OPEN, null, writtenMs);
  }

  private static ProducerEntry open(long writtenMs) {
    return new ProducerEntry((short) 6, List.of(new ProducerBatch(0, 1, 21, 22)), 21, new LastMarker(8, 9, 20, true),
        writtenMs);
  }

  private static byte[] sample() {
    Map<Long, long[]> entries = Map.of(7L, PackedEntry.pack(closed(NOW - 500)), 12L, PackedEntry.pack(open(NOW - 30)));
    return new ProducerPage(new TreeMap<>(entries), 13).encode(NOW).array();
  }

  @Test
  void aPageHasItsReleasedFormAndKeepsIdleTimesOnAnotherClock() throws IOException {
    GoldenFile golden = GoldenFile.open("producer-page.txt");
    ProducerPage page = ProducerPage.decode(ByteBuffer.wrap(golden.encoded("page", sample())), 5_000);
    golden.verify();

    assertThat(page.lastId()).isEqualTo(13);
    assertThat(page.entries().keySet()).containsExactly(7L, 12L);
    assertThat(page.entries().values().stream().map(PackedEntry::unpack)).containsExactly(closed(4_500), open(4_970));
  }

  @Test
  void aCorruptOrIncompletePageIsRejected() {
    for (int at = 0; at < sample().length; at++) {
      byte[] corrupt = sample();
      corrupt[at] ^= 1;
      for (ByteBuffer bytes : List.of(ByteBuffer.wrap(corrupt), ByteBuffer.wrap(sample(), 0, at))) {
        assertThatThrownBy(() -> ProducerPage.decode(bytes, NOW)).isInstanceOf(OttlaException.class);
      }
    }
  }
}
