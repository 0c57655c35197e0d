package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QueueControlTest {
  private static final QueueSettings SETTINGS = new QueueSettings(30_000, 5, List.of(0L), null, 2000);
  private static final Caller AMY = Caller.user("amy", "10.0.0.1");

  private final TestCluster cluster = TestCluster.withBrokers(1);
  private final UUID topicId = cluster.topic("t", List.of(List.of(cluster.image().brokers().firstKey())));

  private QueueDefinition queue(String name, long id) {
    return new QueueDefinition(name, new UUID(5, id), 1, topicId, 0, "earliest", 0, List.of(), SETTINGS, null);
  }

  private Optional<ErrorCode> alter(AlterQueueRequest.Action action, QueueDefinition queue) {
    return cluster.run(cluster.control.administer(new AlterQueueRequest(action, "t", queue))).error();
  }

  private Optional<ErrorCode> put(QueueDefinition queue) {
    return alter(AlterQueueRequest.Action.PUT, queue);
  }

  @Test
  void theFirstQueueCreatesTheStateTopicBesideAUserTopicWithItsName() {
    UUID users = cluster.topic("__queue_state", List.of(List.of(cluster.image().brokers().firstKey())));
    assertThat(put(queue("a", 1))).isEmpty();
    TopicImage state = cluster.image().topic(InternalTopic.QUEUES).orElseThrow();
    assertThat(state.id()).isNotEqualTo(users);
    assertThat(cluster.image().settings(state).compacts()).isTrue();

    put(queue("b", 2));
    assertThat(cluster.image().topic(InternalTopic.QUEUES)).contains(state);
    assertThat(cluster.run(cluster.control.administer(new DeleteTopicRequest(state.name()))).error()).isPresent();
  }

  @Test
  void onlyTheNextRevisionIsAcceptedAndARetrySucceeds() {
    QueueDefinition first = queue("a", 1);
    QueueDefinition second = first.startingAt(List.of(7L));
    assertThat(put(second)).contains(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(List.of(put(first), put(first), put(second), put(second))).allMatch(Optional::isEmpty);
    assertThat(List.of(put(first), put(first.startingAt(List.of(8L))), put(queue("a", 2))))
        .containsOnly(Optional.of(ErrorCode.INVALID_UPDATE_VERSION));
    assertThat(cluster.image().queues().values()).containsExactly(second);
  }

  @Test
  void aLateDeletionSparesANewQueueWithTheSameName() {
    put(queue("a", 1));
    alter(AlterQueueRequest.Action.DELETE, queue("a", 1));
    put(queue("a", 2));
    assertThat(alter(AlterQueueRequest.Action.DELETE, queue("a", 1))).isEmpty();
    assertThat(cluster.image().queues().values()).contains(queue("a", 2));
  }

  @Test
  void aQueueIsDeletedWithItsTopicAndDoesNotAttachToANewOne() {
    put(queue("a", 1));
    cluster.run(cluster.control.administer(new DeleteTopicRequest("t")));
    assertThat(cluster.image().queues().values()).isEmpty();
    cluster.topic("t", List.of(List.of(cluster.image().brokers().firstKey())));
    assertThat(put(queue("a", 2))).contains(ErrorCode.UNKNOWN_TOPIC);
  }

  @Test
  void aSubscriptionSurvivesASnapshot() throws IOException {
    put(queue("a", 1));
    MetadataImage before = cluster.image();
    put(queue("a", 1).with(SETTINGS,
        new Webhook("https://example.com/", 1000, Webhook.State.DISABLED, "new", "old", 9)));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(cluster.image(), bytes);
    MetadataImage loaded = ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), cluster.image().index(),
        cluster.image().term());

    assertThat(loaded.queues()).isEqualTo(cluster.image().queues());
    assertThat(loaded.digest()).isEqualTo(cluster.replayed().digest()).isNotEqualTo(before.digest());
    assertThat(MetadataDelta.between(before, loaded).isEmpty()).isFalse();
  }

  @Test
  void theStartOffsetsOfAllQueuesAreLimited() {
    put(queue("a", 1));
    put(queue("b", 2));
    assertThat(put(queue("a", 1).startingAt(Collections.nCopies(QueueDefinition.MAX_START_OFFSETS, 1L)))).isEmpty();
    assertThat(put(queue("b", 2).startingAt(List.of(1L)))).contains(ErrorCode.INCOMPLETE_REQUEST);
  }

  private QueueDefinition ownedByAmy(String name) {
    return queue(name, name.hashCode()).ownedBy(QueueOwner.of(AMY, cluster.image().security()));
  }

  private QueueDefinition stored(String name) {
    return Objects.requireNonNull(cluster.image().queues().get(name));
  }

  private void createAmy() {
    cluster.append(List.of(new MetadataRecord.UserRecord(new User("amy", "hash", true))));
  }

  private QueueDefinition subscription(int number, int headerCharacters) {
    Webhook webhook = new Webhook("https://example.com/", 1000, Webhook.State.ACTIVE, "s", null, 0)
        .sending(List.of(new Webhook.Header("A", "v".repeat(headerCharacters - 1))));
    return new QueueDefinition("s" + number, new UUID(5, number), 1, topicId, 0, "earliest", 0, List.of(), SETTINGS,
        webhook);
  }

  @Test
  void onlyAPutChangesHeadersAndAllHeadersTogetherAreBounded() {
    assertThat(put(subscription(1, QueueControl.MAX_HEADER_CHARACTERS - 10))).isEmpty();
    assertThat(put(subscription(2, 11))).contains(ErrorCode.INCOMPLETE_REQUEST);
    assertThat(put(subscription(2, 10))).isEmpty();
    assertThat(alter(AlterQueueRequest.Action.PAUSE, stored("s2").with(SETTINGS, subscription(2, 9).webhook())))
        .contains(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void onlyAPutChangesTheOwnerOrTheSettings() {
    put(ownedByAmy("a"));
    QueueDefinition sought = stored("a").startingAt(List.of(1L));
    assertThat(List.of(sought.ownedBy(null),
        sought.ownedBy(QueueOwner.of(Caller.user("admin", "10.0.0.1"), SecurityImage.EMPTY)),
        stored("a").with(new QueueSettings(30_000, 5, List.of(0L), "pay", 2000), null), queue("b", 2)))
        .allMatch(
            forged -> alter(AlterQueueRequest.Action.SEEK, forged).equals(Optional.of(ErrorCode.INVALID_REQUEST)));
    assertThat(alter(AlterQueueRequest.Action.SEEK, sought)).isEmpty();
    assertThat(stored("a").owner()).isEqualTo(ownedByAmy("a").owner());
  }

  @Test
  void deletingAUserMarksItsQueuesAlsoForASuccessorWithTheSameName() throws IOException {
    put(ownedByAmy("by-token"));
    createAmy();
    put(ownedByAmy("by-password"));
    QueueDefinition concurrentSeek = stored("by-password").startingAt(List.of(1L));
    QueueDefinition concurrentPut = ownedByAmy("late");
    cluster.append(List.of(new MetadataRecord.RemoveUser("amy")));
    assertThat(put(concurrentPut)).contains(ErrorCode.INVALID_UPDATE_VERSION);
    assertThat(alter(AlterQueueRequest.Action.SEEK, concurrentSeek)).contains(ErrorCode.INVALID_UPDATE_VERSION);
    createAmy();

    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(cluster.image(), bytes);
    MetadataImage loaded = ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), cluster.image().index(),
        cluster.image().term());
    assertThat(loaded.digest()).isEqualTo(cluster.image().digest());
    assertThat(loaded.queues().values()).extracting(queue -> Objects.requireNonNull(queue.owner()).account())
        .containsExactly(QueueOwner.Account.DELETED, QueueOwner.Account.EXTERNAL);
  }

  @Test
  void theGroupsOfAllOwnersAreLimited() {
    QueueOwner owner = new QueueOwner("User:amy", List.of("Group:" + "g".repeat(QueueDefinition.MAX_OWNER_CHARACTERS)),
        "10.0.0.1", QueueOwner.Account.EXTERNAL);
    assertThat(put(queue("a", 1).ownedBy(owner))).contains(ErrorCode.INCOMPLETE_REQUEST);
  }

  @Test
  void theFiltersOfAllQueuesAreLimited() {
    QueueDefinition queue = queue("a", 1);
    put(queue);
    String filter = "f".repeat(QueueDefinition.MAX_FILTER_CHARACTERS + 1);
    assertThat(put(queue.with(queue.settings().withFilter(filter), null))).contains(ErrorCode.INCOMPLETE_REQUEST);
  }
}
