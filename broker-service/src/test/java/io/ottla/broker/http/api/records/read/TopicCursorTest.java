package io.ottla.broker.http.api.records.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.OttlaException;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicCursorTest {
  private static final UUID TOPIC = new UUID(7, 7);

  private static ReadPosition at(int partition, OffsetSpec from) {
    return new ReadPosition(partition, from);
  }

  @Test
  void aCursorHoldsEachPartitionsNextPositionAndTheFirstPartition() {
    String text = new TopicCursor(List.of(at(2, new OffsetSpec.At(9)), at(3, new OffsetSpec.AtTime(77)),
        at(0, new OffsetSpec.At(57)), at(1, OffsetSpec.latest()), at(4, OffsetSpec.earliest())), TOPIC).text(5_000);
    assertThat(text).isEqualTo("2:9,t77,0:57,t5000@" + TOPIC);
    assertThat(TopicCursor.parse(text)).isEqualTo(new TopicCursor(List.of(at(2, new OffsetSpec.At(9)),
        at(3, new OffsetSpec.AtTime(77)), at(0, new OffsetSpec.At(57)), at(1, new OffsetSpec.AtTime(5_000))), TOPIC));
    assertThat(TopicCursor.parse("0:57,1:12@" + TOPIC).positions()).as("numbers may stay")
        .containsExactly(at(0, new OffsetSpec.At(57)), at(1, new OffsetSpec.At(12)));
  }

  @Test
  void whenNoPartitionIsKnownThereIsStillACursor() {
    String text = new TopicCursor(List.of(at(0, OffsetSpec.earliest())), TOPIC).text(0);
    assertThat(TopicCursor.parse(text)).isEqualTo(new TopicCursor(List.of(), TOPIC));
  }

  @Test
  void sixHundredPartitionsFitTwiceIntoTheResponseHeaders() {
    assertThat(cursor(600).text(0)).hasSizeLessThan(7_500);
    assertThatThrownBy(() -> cursor(3_000).text(0)).isInstanceOf(OttlaException.class)
        .hasMessageContaining("too many partitions");
  }

  private static TopicCursor cursor(int partitions) {
    return new TopicCursor(IntStream.range(0, partitions)
        .mapToObj(partition -> at(partition, new OffsetSpec.At(1_000_000_000L + partition))).toList(), TOPIC);
  }
}
