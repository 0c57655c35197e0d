package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.mirror.core.Obstacle.Kind;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.MirrorChecks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which entries the report of a switch has, and which of them block it. */
class SwitchReportTest {
  private static Mirror mirror(List<String> topics, List<String> excluded) {
    return new Mirror("m", "old", "c", topics, excluded, List.of("*"), List.of(""), false);
  }

  @Test
  void anAcceptanceCoversOnlyItsKindAndName() {
    List<Obstacle> found = List.of(Kind.TOPIC.of("pay", ""), Kind.GROUP.of("pay", ""), Kind.TOPIC.of("payments", ""),
        Kind.GROUP.of("", ""), Kind.SETTING.of("pay/a", ""), Kind.LOCAL_SETTING.of("pay/b", ""),
        Kind.WRITES.of("pay", ""));
    SwitchReport report =
        SwitchReport.of(List.of(), found, Acceptance.parse(List.of("topic:pay", "group:", "setting:pay/*")));
    assertThat(report.obstacles()).map(Obstacle::id).containsExactly("group:pay", "topic:payments", "writes:pay");
    assertThat(report.leftBehind()).map(Obstacle::id)
        .containsExactly("topic:pay", "group:", "setting:pay/a", "local_setting:pay/b");
  }

  @Test
  void anAcceptanceNeedsAnAcceptableKind() {
    for (String pattern : List.of("*", "pay", "topic", "writes:pay", "partition:*")) {
      assertThatThrownBy(() -> Acceptance.parse(List.of(pattern))).hasMessageContaining("KIND:NAME");
    }
    assertThat(new Acceptance(List.of("*")).blocks(Kind.WRITES.of("pay", ""))).isTrue();
  }

  @Test
  void anObstacleBeyondTheLimitOfTheListsStillBlocks() {
    List<Obstacle> found =
        IntStream.range(0, 1_500).mapToObj(i -> Kind.GROUP.of(i < 1_499 ? "test" + i : "billing", "Why.")).toList();
    SwitchReport report = SwitchReport.of(List.of(), found, Acceptance.parse(List.of("group:test*")));
    assertThatThrownBy(report::requireNoObstacle).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.details()).containsEntry("unlisted", 499).containsEntry("obstacles",
            List.of(Map.of("kind", "group", "name", "billing", "message", "Why.", "acceptable", true))));
  }

  @Test
  void everyMatchingTopicWithoutACopyIsReportedWithItsCause() {
    Mirror mirror = mirror(List.of("*", "ordres", "gone"), List.of("__canary", "gone"));
    assertThat(UncopiedTopics.of(MetadataImage.EMPTY, mirror,
        Set.of("__consumer_offsets", "__transaction_state", "__canary", "__heartbeat"), Map.of("secret", "No READ.")))
        .satisfiesExactly(one -> assertThat(one.message()).contains("__heartbeat", "a pattern that starts with __"),
            one -> assertThat(one.message()).contains("ordres", "no topic of that name"),
            one -> assertThat(one.message()).contains("secret", "No READ."));
  }

  @Test
  void aConflictWhoseLocalTopicIsDeletedAwaitsTheNextRound() {
    BrokerStatus.Sync last = new BrokerStatus.Sync(null, List.of("orders"), Map.of(), List.of(), Map.of(),
        List.of(Kind.TOPIC.of("orders", "This cluster already has a topic of that name.")));
    MirrorStatus status = new MirrorStatus(Map.of(), last);
    MirrorReport report = MirrorReport.of(MetadataImage.EMPTY, mirror(List.of("*"), List.of()), status);
    assertThat(report.error()).as("a watch waits during an error").contains("orders", "not created it yet");
    assertThat(report.uncopied()).map(Obstacle::message).containsExactly(report.error());
    assertThat(MirrorReport.of(MetadataImage.EMPTY, mirror(List.of("*"), List.of("orders")), status).error()).isNull();
  }

  @Test
  void aTopicWithTwoUnderscoresIsCopiedIfItIsNamedAndNotInternal() {
    Mirror mirror = mirror(List.of("*", "__connect_offsets", "__consumer*"), List.of());
    MirrorChecks.validate(mirror);
    assertThat(List.of("__connect_offsets", "__consumer_x", "__consumer_offsets", "__other"))
        .filteredOn(mirror::selectsTopic).containsExactly("__connect_offsets", "__consumer_x");
    assertThatThrownBy(() -> MirrorChecks.validate(mirror(List.of("__consumer_offsets"), List.of())))
        .hasMessageContaining("is internal");
  }

  private static List<OffsetCommit> offsets(long... byPartition) {
    return IntStream.range(0, byPartition.length)
        .mapToObj(i -> new OffsetCommit(new TopicPartition("orders", i), new Position(byPartition[i], -1), ""))
        .toList();
  }

  @Test
  void aGroupDiffersIfEitherClusterHasAnotherOffsetOrNone() {
    assertThat(GroupDifference.of("g", offsets(12, 3), offsets(12, 3))).isEmpty();
    assertThat(GroupDifference.of("g", offsets(12, 3), offsets(30, 3)).orElseThrow().message())
        .contains("offset 30 in partition orders-0, but offset 12 in the source.");
    assertThat(GroupDifference.of("g", offsets(), offsets(15, 15)).orElseThrow().message())
        .contains("but no offset in the source", "2 partitions");
    assertThat(GroupDifference.of("g", offsets(1, 2), offsets(1)).orElseThrow().id()).isEqualTo("group:g");
  }

  private static MirrorReport.Topic topic(String name, @Nullable Long lag) {
    return new MirrorReport.Topic(name, MirrorTopic.started("m", name, new UUID(1, 1), null, 0), lag, lag, 0L, null,
        List.of(), List.of());
  }

  @Test
  void aFailoverListsTheKnownLossesOfItsOwnTopics() {
    MirrorReport before = new MirrorReport(mirror(List.of("*"), List.of()), null,
        List.of(new BrokerStatus.SkippedGroup("g", "")),
        List.of(Kind.TOPIC.of("taken", ""), Kind.SETTING.of("equal/a", ""), Kind.SETTING.of("other/a", "")),
        List.of(topic("behind", 3L), topic("equal", 0L), topic("other", 9L), topic("unknown", null)));
    assertThat(FailoverLosses.of(before, Set.of("behind", "equal", "unknown"), false)).map(Obstacle::id)
        .containsExactly("records:behind", "records:unknown", "setting:equal/a", "group:g");
    assertThat(FailoverLosses.of(before, Set.of(), true)).map(Obstacle::id).contains("topic:taken");
  }

  @Test
  void theStatusOfAnOlderBrokerHasNoUncopiedEntries() throws IOException {
    assertThat(WireJson.read("{}".getBytes(StandardCharsets.UTF_8), BrokerStatus.Sync.class).uncopied()).isEmpty();
  }

  @Test
  void theGroupWithTheEmptyNameCanBeExcluded() {
    Mirror mirror = mirror(List.of("*"), List.of());
    MirrorChecks.validate(mirror);
    assertThat(List.of("", "billing")).filteredOn(mirror::selectsGroup).containsExactly("billing");
  }
}
