package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorImage;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.MirrorChecks;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.MirrorRequest.Switch.Action;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirrorControlTest {
  private static final UUID SOURCE_ID = new UUID(9, 9);

  private final RemoteCluster on = new RemoteCluster();

  private static Mirror mirror(String name, String... topics) {
    return new Mirror(name, "old", "source", List.of(topics), List.of("shop.test"), List.of("*"), List.of(), false);
  }

  private static void assertRejected(ErrorCode code, ThrowingCallable request) {
    assertThatThrownBy(request).isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private void create(String topic) {
    on.send(new MirrorRequest.Sync("m", topic, null, SOURCE_ID, 2, Map.of("retention.ms", "5"), 7));
  }

  private MirrorTopic state(String topic) {
    return Objects.requireNonNull(on.image().mirrors().topicsOf("m").get(topic));
  }

  private void change(String topic, Action action) {
    on.send(new MirrorRequest.Switch("m", topic, on.image().topic(topic).orElseThrow().id(), action, 2, SOURCE_ID, 0));
  }

  private void alter(MirrorRequest.Alter.Action action) {
    on.send(new MirrorRequest.Alter("m", action));
  }

  private List<Integer> leaderEpochs(String topic) {
    return on.image().topic(topic).orElseThrow().partitions().stream().map(PartitionState::leaderEpoch).toList();
  }

  @BeforeEach
  void createMirror() {
    on.send(new MirrorRequest.Put(mirror("m", "shop.*", "__consumer*")));
    create("shop.orders");
  }

  @AfterEach
  void everyStateSurvivesASnapshotAndAReplay() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(on.image(), bytes);
    assertThat(ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), on.image().index(), on.image().term())
        .mirrors()).isEqualTo(on.image().mirrors()).isEqualTo(on.cluster.replayed().mirrors());
  }

  @Test
  void aMirrorCreatesOnlySelectedTopicsAndLeavesExistingOnesAlone() {
    on.create("shop.local");
    assertRejected(ErrorCode.TOPIC_EXISTS, () -> create("shop.local"));
    List.of("shop.test", "shopping", "__consumer_offsets")
        .forEach(topic -> assertRejected(ErrorCode.MIRROR_CONFLICT, () -> create(topic)));
    create("shop.orders");
    assertThat(on.image().mirrors().topicsOf("m")).containsOnlyKeys("shop.orders");
  }

  @Test
  void onlyTheMirrorChangesPartitionsAndCopiedSettings() {
    assertRejected(ErrorCode.TOPIC_READ_ONLY, () -> on.send(new CreatePartitionsRequest("shop.orders", 3, false)));
    assertRejected(ErrorCode.TOPIC_READ_ONLY, () -> on.alter("shop.orders", "retention.ms"));
    assertRejected(ErrorCode.TOPIC_READ_ONLY, () -> on.alter("shop.orders", "cleanup.policy=compact"));
    on.alter("shop.orders", "retention.ms=5", "cleanup.policy=delete", "min.insync.replicas=1");
    UUID id = state("shop.orders").topicId();
    on.send(new MirrorRequest.Sync("m", "shop.orders", id, SOURCE_ID, 3, Map.of(), 7));
    assertThat(leaderEpochs("shop.orders")).hasSize(3);
    assertRejected(ErrorCode.MIRROR_CONFLICT,
        () -> on.send(new MirrorRequest.Sync("m", "shop.orders", id, new UUID(8, 8), 4, Map.of(), 7)));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> change("shop.orders", Action.PROMOTE));
  }

  @Test
  void aPromotionRaisesTheLeaderEpochsOnceAndTheTopicIsNeverCreatedAgain() {
    List<Integer> raised = leaderEpochs("shop.orders").stream().map(epoch -> epoch + 1).toList();
    change("shop.orders", Action.PROMOTE);
    change("shop.orders", Action.FAILOVER);
    assertThat(leaderEpochs("shop.orders")).isEqualTo(raised).isEqualTo(state("shop.orders").promotedEpochs());
    on.send(MirrorRequest.Mark.promotedAt(state("shop.orders"), List.of(4L, 5_000_000_000L)));
    on.send(MirrorRequest.Mark.promotedAt(state("shop.orders"), List.of(9L, 9L)));
    assertThat(state("shop.orders").promotedOffsets()).containsExactly(4L, 5_000_000_000L);
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> on.send(new MirrorRequest.Sync("m", "shop.orders",
        state("shop.orders").topicId(), SOURCE_ID, 0, Map.of("retention.ms", "1"), 7)));

    on.send(new DeleteTopicRequest("shop.orders"));
    create("shop.orders");
    assertThat(on.image().topic("shop.orders")).isEmpty();
  }

  @Test
  void onlyAFailoverIgnoresAPauseAFailureAndMissingTombstones() {
    on.send(MirrorRequest.Mark.lacksTombstones(state("shop.orders")));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> change("shop.orders", Action.PROMOTE));
    alter(MirrorRequest.Alter.Action.PAUSE);
    on.send(new MirrorRequest.Put(mirror("m", "shop.*")));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> change("shop.orders", Action.PROMOTE_WITHOUT_TOMBSTONES));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> create("shop.new"));
    alter(MirrorRequest.Alter.Action.RESUME);
    on.send(MirrorRequest.Mark.failed(state("shop.orders"), MirrorTopic.Failure.DIVERGED));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> change("shop.orders", Action.PROMOTE_WITHOUT_TOMBSTONES));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> alter(MirrorRequest.Alter.Action.DELETE));
    change("shop.orders", Action.FAILOVER);
    alter(MirrorRequest.Alter.Action.DELETE);
    assertThat(on.image().mirrors()).isEqualTo(MirrorImage.EMPTY);
  }

  @Test
  void aDeletedMirrorTopicStartsANewCopy() {
    MirrorTopic first = state("shop.orders");
    on.send(new DeleteTopicRequest("shop.orders"));
    create("shop.orders");
    assertThat(state("shop.orders").topicId()).isNotEqualTo(first.topicId());
    assertRejected(ErrorCode.MIRROR_CONFLICT,
        () -> on.send(MirrorRequest.Mark.failed(first, MirrorTopic.Failure.DIVERGED)));
  }

  @Test
  void anAttachmentNeedsAndResetsReadOnly() {
    UUID id = on.create("back");
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> change("back", Action.ATTACH));
    on.alter("back", "read.only=true");
    change("back", Action.ATTACH);
    change("back", Action.ATTACH);
    assertThat(leaderEpochs("back")).containsExactly(1, 1);
    assertThat(on.image().mirrors().mirrored(id)).isNotNull();
    assertThat(on.image().configs(ConfigResource.topic("back"))).doesNotContainKey("read.only");
    assertRejected(ErrorCode.INVALID_CONFIG, () -> on.alterCluster("read.only=true"));
  }

  @Test
  void aTopicAwaitsTheQueuesOfItsSourceFromItsCreationOrAttachmentOn() {
    on.send(new MirrorRequest.Sync("m", "shop.jobs", null, SOURCE_ID, 2, Map.of(), 7, 3));
    change("shop.jobs", Action.FAILOVER);
    assertThat(AwaitedQueues.of(on.image(), "shop.jobs")).isEqualTo(3);

    UUID id = on.create("back");
    on.alter("back", "read.only=true");
    change("back", Action.ATTACH);
    on.send(new MirrorRequest.Sync("m", "back", id, SOURCE_ID, 0, Map.of(), 7));
    assertThat(AwaitedQueues.of(on.image(), "back")).isEqualTo(AwaitedQueues.UNKNOWN);
    on.send(new MirrorRequest.Sync("m", "back", id, SOURCE_ID, 0, Map.of(), 7, 0));
    assertThat(AwaitedQueues.of(on.image(), "back")).isZero();
  }

  private void alterQueue(AlterQueueRequest.Action action, int id, int revision, String start) {
    on.send(new AlterQueueRequest(action, "shop.jobs",
        new QueueDefinition("q" + id, new UUID(5, id), revision, state("shop.jobs").topicId(), 0, start, 0, List.of(),
            new QueueSettings(30_000, 5, List.of(0L), null, 2000), null)));
  }

  private boolean awaitsQueues() {
    return AwaitedQueues.areMissing(on.image(), on.image().topic("shop.jobs").orElseThrow());
  }

  @Test
  void theHoldDoesNotResumeOnceAllQueuesAreRestored() {
    on.send(new MirrorRequest.Sync("m", "shop.jobs", null, SOURCE_ID, 2, Map.of(), 7, 1));
    alterQueue(AlterQueueRequest.Action.PUT, 1, 1, "earliest");
    change("shop.jobs", Action.FAILOVER);
    alterQueue(AlterQueueRequest.Action.PUT, 1, 2, "earliest");
    assertThat(awaitsQueues()).as("a local queue is not a restored one").isTrue();

    alterQueue(AlterQueueRequest.Action.PUT, 2, 1, QueueDefinition.RESTORE);
    alterQueue(AlterQueueRequest.Action.DELETE, 2, 1, QueueDefinition.RESTORE);
    assertThat(awaitsQueues()).isFalse();
  }

  @Test
  void theSourcesIdIsPinnedAndMirrorsAndPatternsAreLimited() {
    assertRejected(ErrorCode.INVALID_MIRROR_SOURCE, () -> on.send(new MirrorRequest.Put(mirror("m").pinnedTo("x"))));
    for (String[] topics : List.of(new String[] {"a*b"}, new String[] {".*"}, new String[] {"a|b"}, new String[] {""},
        Collections.nCopies(1_000, "a").toArray(String[]::new))) {
      assertRejected(ErrorCode.INCOMPLETE_REQUEST, () -> on.send(new MirrorRequest.Put(mirror("m", topics))));
    }
    IntStream.range(1, 10).forEach(number -> on.send(new MirrorRequest.Put(mirror("m" + number))));
    assertRejected(ErrorCode.MIRROR_CONFLICT, () -> on.send(new MirrorRequest.Put(mirror("eleventh"))));
  }

  @Test
  void aQuorumRecoveryPausesEveryMirror() {
    assertThat(MirrorChecks.existing(RecoveredImage.of(on.image(), 1_800_000_000L).mirrors(), "m").paused()).isTrue();
  }
}
