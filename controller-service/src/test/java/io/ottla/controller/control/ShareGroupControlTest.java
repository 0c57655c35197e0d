package io.ottla.controller.control;

import static io.ottla.common.wire.admin.AlterQueueRequest.Action.DELETE;
import static io.ottla.common.wire.admin.AlterQueueRequest.Action.JOIN;
import static io.ottla.common.wire.admin.AlterQueueRequest.Action.PUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.Caller;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The queues and the settings of the share group {@code g}. */
class ShareGroupControlTest {
  private static final String LOCK = ShareGroupConfigs.LOCK_DURATION.name();
  private static final String DEAD_LETTERS = ShareGroupConfigs.DEAD_LETTER_TOPIC.name();
  private static final Caller ADMIN = new Caller("User:a b", Set.of("Group:x y", "Group:%"), "::1");
  private static final Caller WORKER = Caller.user("worker", "10.0.0.1");

  private final TestCluster cluster = TestCluster.withBrokers(1);
  private long queueIds;

  @BeforeEach
  void createTopics() {
    List.of("a", "b", "dead")
        .forEach(name -> cluster.topic(name, List.of(List.of(cluster.image().brokers().firstKey()))));
  }

  private ShareGroupConfigs configs() {
    return ShareGroupConfigs.of(cluster.image().configs(ConfigResource.group("g")));
  }

  private QueueOwner owner(Caller client) {
    return QueueOwner.of(client, cluster.image().security());
  }

  private QueueDefinition plain(String topic) {
    return new QueueDefinition("g", new UUID(5, ++queueIds), 1, cluster.image().topic(topic).orElseThrow().id(), 0,
        "latest", 0, List.of(), configs().newQueue(topic), null).ownedBy(owner(WORKER));
  }

  private Optional<ErrorCode> alter(AlterQueueRequest.Action action, QueueDefinition queue) {
    String topic = cluster.image().topic(queue.topicId()).orElseThrow().name();
    return cluster.run(cluster.control.administer(new AlterQueueRequest(action, topic, queue))).error();
  }

  private Optional<ErrorCode> join(String topic) {
    return alter(JOIN, plain(topic).forShareGroup());
  }

  private Optional<ErrorCode> set(String name, @Nullable String value) {
    return cluster.run(cluster.control.administer(new AlterResourceConfigsRequest(ConfigResource.Type.GROUP, "g",
        List.of(new Change(name, value)), false, owner(ADMIN)))).error();
  }

  private QueueDefinition stored(String topic) {
    return Objects.requireNonNull(cluster.image().queues().get("g", cluster.image().topic(topic).orElseThrow().id()));
  }

  @Test
  void theQueuesOfAGroupAreStoredAndDeletedIndependently() throws IOException {
    assertThat(List.of(alter(PUT, plain("a")), join("b"), join("dead"))).allMatch(Optional::isEmpty);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    MetadataImage image = cluster.image();
    ImageSnapshot.write(image, bytes);
    assertThat(ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), image.index(), image.term()).queues())
        .isEqualTo(image.queues());
    assertThat(image.queues().get("g")).isEqualTo(stored("a"));

    assertThat(alter(DELETE, stored("b"))).isEmpty();
    cluster.run(cluster.control.administer(new DeleteTopicRequest("a")));
    assertThat(cluster.replayed().queues().values()).containsExactly(stored("dead"));
  }

  @Test
  void aJoinCanOnlyCreateAQueueWithTheGroupsCurrentSettings() {
    QueueDefinition stale = plain("a").forShareGroup();
    set(LOCK, "3000");
    assertThat(alter(JOIN, stale)).contains(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(join("a")).isEmpty();

    assertThat(List.of(join("a"), alter(PUT, plain("b")))).containsOnly(Optional.of(ErrorCode.INVALID_UPDATE_VERSION));
    assertThat(alter(JOIN, stored("a").startingAt(List.of(7L)))).contains(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void aSettingChangesOnlyItsOwnValueInEachQueue() {
    join("a");
    join("b");
    QueueSettings own = new QueueSettings(9_000, 7, List.of(5L), "dead", 10).withOrdering(true).withFilter("key = k");
    alter(PUT, stored("a").with(own, null));

    assertThat(set(LOCK, "3000")).isEmpty();
    assertThat(stored("a").settings()).isEqualTo(new QueueSettings(3_000, 7, List.of(5L), "dead", 10, true, "key = k"));
    assertThat(stored("a").owner()).isEqualTo(owner(WORKER));
    assertThat(stored("b").settings().leaseMs()).isEqualTo(3_000);
    assertThat(set(LOCK, null)).isEmpty();
    assertThat(cluster.image().queues().named("g")).allMatch(queue -> queue.settings().leaseMs() == 30_000);
  }

  @Test
  void theClientThatSetsTheDeadLetterTopicOwnsTheQueuesThatUseIt() {
    cluster.append(List.of(new MetadataRecord.UserRecord(new User("a b", "hash", true))));
    join("a");
    assertThat(set(DEAD_LETTERS, "dead")).isEmpty();
    assertThat(stored("a").settings().deadLetterTopic()).isEqualTo("dead");
    assertThat(stored("a").owner()).isEqualTo(owner(ADMIN));

    assertThat(join("b")).as("owned by the consumer").isEmpty();
    assertThat(alter(DELETE, stored("b"))).isEmpty();
    assertThat(alter(JOIN, plain("b").forShareGroup().ownedBy(owner(ADMIN)))).isEmpty();
    assertThat(join("dead")).isEmpty();
    assertThat(stored("dead").settings().deadLetterTopic()).isNull();

    QueueOwner deleted = owner(ADMIN).deleted();
    cluster.append(List.of(new MetadataRecord.RemoveUser("a b")));
    assertThat(configs().deadLetterOwner()).isEqualTo(deleted);
    assertThat(set(DEAD_LETTERS, "")).isEmpty();
    assertThat(configs().stored()).isEmpty();
    assertThat(stored("b").settings().deadLetterTopic()).isNull();
  }

  @Test
  void aSubscriptionHasNoShareGroupSettingsAndNoFurtherQueues() {
    QueueDefinition queue = plain("a");
    alter(PUT, new QueueDefinition("g", queue.queueId(), 1, queue.topicId(), 0, "latest", 0, List.of(),
        new QueueSettings(9_000, 7, List.of(5L), null, 10),
        new Webhook("http://127.0.0.1:8000/", 1_000, Webhook.State.ACTIVE, "whsec_a", null, 0)));
    QueueDefinition before = stored("a");

    assertThat(set(LOCK, "3000")).contains(ErrorCode.INVALID_CONFIG);
    assertThat(set(LOCK, null)).isEmpty();
    assertThat(join("b")).contains(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(cluster.image().queues().values()).containsExactly(before);
  }

  @ParameterizedTest
  @CsvSource({"share.isolation.level,read_uncommitted", "errors.deadletterqueue.copy.record.enable,false",
      "share.assignment.interval.ms,1000", "share.assignor.offload.enable,true", "share.auto.offset.reset,none",
      "share.auto.offset.reset,by_duration:-PT1H", "share.auto.offset.reset,by_duration:PT9223372036854775807S",
      "errors.deadletterqueue.topic.name,missing", "ottla.dead.letter.owner,USER+a+b"})
  void aValueThatWouldNotApplyIsRejected(String name, String value) {
    assertThat(set(name, value)).contains(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void onlyAPutChangesWhetherAQueueHoldsRetention() {
    assertThat(alter(JOIN, plain("a").forShareGroup().holdingRetention(false))).isEmpty();
    assertThat(set(LOCK, "3000")).isEmpty();
    assertThat(stored("a").holdsRetention()).isFalse();

    QueueDefinition holding = stored("a").pausing(true).holdingRetention(true);
    assertThat(alter(AlterQueueRequest.Action.PAUSE, holding)).contains(ErrorCode.INVALID_REQUEST);
    assertThat(alter(PUT, holding)).isEmpty();
  }
}
