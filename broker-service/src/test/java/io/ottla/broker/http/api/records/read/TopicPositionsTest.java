package io.ottla.broker.http.api.records.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.record.Record;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicPositionsTest {
  private static ReadPosition at(int partition, long offset) {
    return new ReadPosition(partition, new OffsetSpec.At(offset));
  }

  @Test
  void aShortenedPageContinuesWithThePartitionThatGotNothing() {
    List<Record> two = IntStream.range(0, 2).mapToObj(i -> new Record(i, 0, null, null, List.of())).toList();
    TopicReadResult read = new TopicReadResult(new UUID(1, 1),
        IntStream.range(0, 3).mapToObj(partition -> new PartitionRecords(partition, two)).toList(),
        List.of(at(0, 2), at(1, 2), at(2, 2)), List.of(), null);
    assertThat(TopicRecordsController.next(read, 1, false)).containsExactly(at(1, 0), at(2, 0), at(0, 1));
    assertThat(TopicRecordsController.next(read, 1, true)).containsExactly(at(0, 1), at(1, 0), at(2, 0));
  }
}
