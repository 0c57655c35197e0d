package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.mirror.MirrorTopic;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the decisions about a mirror's topics and switches. */
class MirrorRulesTest {
  private static final UUID SOURCE_ID = new UUID(5, 5);
  private static final MirrorTopic TOPIC = MirrorTopic.started("m", "orders", new UUID(1, 1), SOURCE_ID, 0);

  private final SourceChanges changes = new SourceChanges();

  private Collection<MirrorTopic.Failure> observe(long nowMs, boolean exists, @Nullable UUID id, boolean diverged) {
    return changes.observe(List.of(new SourceChanges.Sighting(TOPIC, exists, id, diverged)), nowMs).values();
  }

  @Test
  void staleMetadataFailsNoTopic() {
    assertThat(observe(0, false, null, false)).isEmpty();
    assertThat(observe(29_000, true, SOURCE_ID, false)).isEmpty();
    assertThat(observe(31_000, false, null, false)).isEmpty();
    assertThat(observe(60_000, false, null, false)).isEmpty();
    assertThat(observe(61_000, false, null, false)).containsExactly(MirrorTopic.Failure.SOURCE_DELETED);
  }

  @Test
  void aRecreationTakesPrecedenceOverADivergence() {
    assertThat(observe(0, true, new UUID(6, 6), true)).isEmpty();
    assertThat(observe(30_000, true, new UUID(6, 6), true)).containsExactly(MirrorTopic.Failure.SOURCE_RECREATED);
    assertThat(observe(30_001, true, null, true)).containsExactly(MirrorTopic.Failure.DIVERGED);
  }

  private static MirrorStatus status(long end, @Nullable Long checkedAgoMs) {
    return new MirrorStatus(Map.of(new TopicIdPartition(TOPIC.topicId(), 0),
        new BrokerStatus.Partition(TOPIC.topicId(), 0, 0, end, end, 0L, 0L, checkedAgoMs, false, null, null, end,
            null)),
        null);
  }

  @Test
  void aPromotionNeedsEveryOffsetAndACheckAfterTheReading() {
    assertThat(SwitchRules.ofProgress(TOPIC, List.of(9L), status(9, 100L), 100)).isEmpty();
    assertThat(SwitchRules.ofProgress(TOPIC, List.of(9L), status(8, 0L), 100)).hasSize(1);
    assertThat(SwitchRules.ofProgress(TOPIC, List.of(9L), status(9, 101L), 100)).hasSize(1);
    assertThat(SwitchRules.ofProgress(TOPIC, List.of(9L), status(9, null), 100)).hasSize(1);
    assertThat(SwitchRules.ofProgress(TOPIC, List.of(9L, 0L), status(9, 0L), 100)).hasSize(1);
  }

  @Test
  void aTopicIsCheckedOnlyIfTheSourceHasConfirmedEveryPartitionInTime() {
    assertThat(status(9, 100L).isChecked(TOPIC.topicId(), 1, 100)).isTrue();
    assertThat(status(9, 101L).isChecked(TOPIC.topicId(), 1, 100)).isFalse();
    assertThat(status(9, null).isChecked(TOPIC.topicId(), 1, 100)).isFalse();
    assertThat(status(9, 0L).isChecked(TOPIC.topicId(), 2, 100)).isFalse();
  }

  @Test
  void aPromotionNeedsEqualHighWatermarksInBothReadingsAndInTheCopy() {
    Map<String, List<Long>> nine = Map.of("orders", List.of(9L));
    assertThat(SwitchRules.ofWrites(List.of(TOPIC), nine, nine, status(9, 0L))).isEmpty();
    assertThat(SwitchRules.ofWrites(List.of(TOPIC), nine, nine, status(10, 0L))).hasSize(1);
    assertThat(SwitchRules.ofWrites(List.of(TOPIC), nine, Map.of("orders", List.of(9L, 0L)), status(9, 0L))).hasSize(1);
    assertThat(SwitchRules.ofWrites(List.of(TOPIC), Map.of(), nine, status(9, 0L))).hasSize(1);
  }

  private static BrokerStatus.Partition behind(long end, long lagMs, long checkedAgoMs, long stableEnd) {
    return new BrokerStatus.Partition(TOPIC.topicId(), 0, 0, end, 508L, lagMs, 0L, checkedAgoMs, false, null, null,
        stableEnd, null);
  }

  @Test
  void aPartitionReportsALongTransactionOnceItHasAllEarlierRecords() {
    assertThat(MirrorReport.stall(behind(7, 60_000, 0, 7))).contains("open in the source at offset 7");
    assertThat(MirrorReport.stall(behind(7, 100, 0, 7))).isNull();
    assertThat(MirrorReport.stall(behind(6, 60_000, 0, 7))).isNull();
    assertThat(behind(6, 0, 0, 508).openTransaction()).isNull();
  }

  private static List<Obstacle> obstacles(BrokerStatus.Partition partition) {
    return SwitchRules.ofProgress(TOPIC, List.of(508L),
        new MirrorStatus(Map.of(new TopicIdPartition(TOPIC.topicId(), 0), partition), null), 100);
  }

  @Test
  void anOpenTransactionIsAcceptableOnlyAfterAllEarlierRecordsAndTheOverlapCheck() {
    assertThat(obstacles(behind(7, 0, 0, 7))).singleElement()
        .matches(one -> one.id().equals("transaction:orders-0") && one.message().contains("at offset 7"));
    assertThat(obstacles(behind(6, 0, 0, 7))).map(Obstacle::id).containsExactly("partition:orders-0");
    assertThat(obstacles(behind(7, 0, 101, 7))).map(Obstacle::id).containsExactly("partition:orders-0");
    assertThat(obstacles(behind(7, 0, 0, 508))).singleElement()
        .matches(one -> !one.acceptable() && !one.message().contains("transaction"));
  }

  @Test
  void anEmptyEndIsAnObstacleOfItsOwn() {
    BrokerStatus.Partition empty =
        new BrokerStatus.Partition(TOPIC.topicId(), 0, 0, 507L, 508L, 0L, 0L, 0L, false, null, null, 508L, 507L);
    assertThat(obstacles(empty)).singleElement()
        .matches(one -> one.id().equals("empty_end:orders-0") && one.message().contains("507 to its end at 508"));
    assertThat(MirrorReport.stall(empty)).contains("no records from offset 507");
  }

  @Test
  void anEmptyEndDoesNotHideALaterTransaction() {
    assertThat(obstacles(new BrokerStatus.Partition(TOPIC.topicId(), 0, 0, 6L, 508L, 0L, 0L, 0L, false, null, null, 7L,
        6L))).map(Obstacle::id).containsExactly("empty_end:orders-0", "transaction:orders-0");
  }

  @Test
  void theStableLagIsUnknownDuringAnOutage() {
    assertThat(behind(6, 0, 0, 7).stableLag()).isEqualTo(1);
    assertThat(behind(7, 0, 20_000, 7).stableLag()).isNull();
  }

  @Test
  void strandedOffsetsIncludeLaterPartitionsAndIgnoreAShorterSource() {
    assertThat(MirrorReport.stranded(List.of(10L, 10L), List.of(13L, 4L, 2L))).isEqualTo(5);
  }
}
