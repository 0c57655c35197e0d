package io.ottla.cluster.faults.records;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

class WideHistoryTest {
  /** Acknowledges the records 0, 1, ... at the offsets, and checks a log that has the numbers from offset 0 on. */
  private static void check(long[] offsets, int... log) {
    WideHistory history = new WideHistory();
    for (int number = 0; number < offsets.length; number++) {
      history.acknowledged(new ProducerRecord<>("wide", 0, 7, number), offsets[number]);
    }
    history.check(IntStream.range(0, log.length).mapToObj(at -> new ConsumerRecord<>("wide", 0, at, 7, log[at]))
        .toList());
  }

  @Test
  void theAcknowledgedRecordsInOrderPass() {
    assertThatCode(() -> check(new long[] {0, 1}, 0, 1)).doesNotThrowAnyException();
  }

  @Test
  void aLostDuplicatedReorderedOrMovedRecordFails() {
    assertThatThrownBy(() -> check(new long[] {0})).hasMessageContaining("the records of");
    assertThatThrownBy(() -> check(new long[] {0, 1}, 0)).hasMessageContaining("the records of");
    assertThatThrownBy(() -> check(new long[] {0, 1}, 0, 1, 1)).hasMessageContaining("the number of");
    assertThatThrownBy(() -> check(new long[] {1, 0}, 1, 0)).hasMessageContaining("the number of");
    assertThatThrownBy(() -> check(new long[] {0, 2}, 0, 1)).hasMessageContaining("the records of");
  }
}
