package io.ottla.common.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.PartitionCounter.Condition;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionCounterTest {
  private static List<Integer> ids(String text) {
    return Stream.of(text.split(" ", -1)).filter(id -> !id.isEmpty()).map(Integer::valueOf).toList();
  }

  /**
   * Replicas, those of them that are being added, ISR and leader of a partition whose topic wants two replicas in sync.
   */
  @ParameterizedTest
  @CsvSource({"1 2 3, '', 1 2 3, 1, TOTAL", "1 2 3, '', 1 2 3, 2, TOTAL NON_PREFERRED",
      "1 2 3, '', 1 3, 1, TOTAL UNDER_REPLICATED", "1 2 3, '', 1, 1, TOTAL UNDER_REPLICATED UNDER_MIN_ISR",
      "1 2 3, '', 1, -1, TOTAL OFFLINE UNDER_REPLICATED UNDER_MIN_ISR NON_PREFERRED",
      "1, '', 1, 1, TOTAL", "1 2, 2, 1, 1, TOTAL REASSIGNING", "1 4, '', 1 4, 1, TOTAL DRAINING"})
  void aPartitionIsCountedForEverythingThatHolds(String replicas, String adding, String isr, int leader,
      String expected) {
    PartitionState partition = new PartitionState(ids(replicas), ids(isr), List.of(), -1, ids(adding), List.of(),
        leader, LeaderRecoveryState.RECOVERED, 0, 0, ids(replicas).stream().map(id -> new UUID(2, id)).toList());
    assertThat(Arrays.stream(Condition.values()).filter(one -> one.holds(partition, 2, Set.of(4))).map(Condition::name))
        .containsExactly(expected.split(" ", -1));
  }

  @Test
  void countsFollowTheImage() {
    PartitionCounter all = new PartitionCounter(_ -> true);
    PartitionCounter ledByOne = new PartitionCounter(partition -> partition.leader() == 1);
    MetadataImage well = MetadataFixtures.threeBrokersOneTopic();
    assertThat(all.count(well, Condition.TOTAL)).isEqualTo(2);
    assertThat(all.count(well, Condition.UNDER_REPLICATED)).isZero();
    MetadataImage worse = MetadataFixtures.next(well, MetadataFixtures.isr(1, List.of(2, 3), null));
    assertThat(all.count(worse, Condition.UNDER_REPLICATED)).isEqualTo(1);
    assertThat(ledByOne.count(worse, Condition.TOTAL)).isEqualTo(1);
    assertThat(ledByOne.count(worse, Condition.UNDER_REPLICATED)).isZero();
    assertThat(all.count(MetadataImage.EMPTY, Condition.TOTAL)).isZero();
  }
}
