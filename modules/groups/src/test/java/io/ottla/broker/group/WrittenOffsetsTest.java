package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class WrittenOffsetsTest {
  private static final TopicIdPartition PARTITION = new TopicIdPartition(new UUID(1, 1), 0);

  private final WrittenOffsets written = new WrittenOffsets();

  /** Returns the offsets of a page that the tail sends. */
  private long[] send(long... page) {
    return LongStream.of(page).filter(written.begin(PARTITION, page[0])::add).toArray();
  }

  @Test
  void aDroppedPageContinuesAfterItsWrittenRecordsEvenIfItReturnsInSmallerPages() {
    assertThat(send(10, 12, 15)).containsExactly(10, 12, 15);
    assertThat(send(10)).isEmpty();
    written.confirm(PARTITION, 10);
    assertThat(send(12, 15, 16)).containsExactly(16);
  }

  @Test
  void recordsAreSentAgainAfterARewind() {
    assertThat(send(10, 11)).hasSize(2);
    assertThat(send(9, 10, 11)).containsExactly(9, 10, 11);
    written.confirm(PARTITION, 11);
    assertThat(send(10, 11)).containsExactly(10, 11);
  }

  @Test
  void offsetsThatASeekPassedOverDoNotCountAsWritten() {
    assertThat(send(10)).hasSize(1);
    assertThat(send(100)).hasSize(1);
    assertThat(send(50)).containsExactly(50);
  }
}
