package io.ottla.broker.queue;

import static io.ottla.common.security.AclOperation.ALTER;
import static io.ottla.common.security.AclOperation.ALTER_CONFIGS;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the coordinators post records and copy dead letters only while the owner is authorized. */
class QueueOwnersTest {
  private static final QueueSettings SETTINGS = new QueueSettings(10_000, 1, List.of(0L), SimTopics.DEAD, 100);
  private static final Webhook HOOK = new Webhook("http://127.0.0.1:8000/", 1000, Webhook.State.ACTIVE, "s", null, 0);
  private static final Caller AMY = new Caller("User:amy", Set.of("Group:shop"), "10.0.0.1");
  private static final Acl READ_GROUP = allow("User:amy", Acl.ANY, READ, ResourceType.GROUP, "jobs");
  private static final Acl READ_TOPIC = allow("Group:shop", Acl.ANY, READ, ResourceType.TOPIC, SimTopics.WORK);
  private static final Acl WRITE_DEAD = allow("User:amy", AMY.host(), WRITE, ResourceType.TOPIC, SimTopics.DEAD);
  private static final Acl ALTER_CLUSTER = allow("User:amy", Acl.ANY, ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME);

  private final QueueOwners owners = new QueueOwners(OwnerFixtures.SECURED);
  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules(), owners);
  private final OwnerLog log = new OwnerLog(owners);
  private final List<Message> posted = new ArrayList<>();
  private long holders;

  private static Acl allow(String principal, String host, AclOperation operation, ResourceType type, String name) {
    return new Acl(type, name, PatternType.LITERAL, principal, host, operation, Permission.ALLOW);
  }

  private static MetadataRecord amy(boolean enabled) {
    return new MetadataRecord.UserRecord(new User("amy", "hash", enabled));
  }

  @BeforeEach
  void grant() {
    Stream.of(READ_GROUP, READ_TOPIC, WRITE_DEAD, ALTER_CLUSTER).map(MetadataRecord.AclRecord::new)
        .forEach(broker::change);
    broker.webhooks = (_, _, _, message) -> {
      posted.add(message);
      return new WebhookSender.Result(204, "", 0);
    };
  }

  private QueueOwner owner(Caller client) {
    return Objects.requireNonNull(owners.ownerFor(client, broker.image()));
  }

  private void create(@Nullable QueueOwner owner, @Nullable Webhook webhook) {
    broker.put(broker.define("jobs", SETTINGS, webhook).ownedBy(owner));
    run();
  }

  private QueueDefinition queue() {
    return Objects.requireNonNull(broker.image().queues().get("jobs"));
  }

  private @Nullable String blockedReason() {
    return owners.blockedReason(queue(), broker.image());
  }

  /** Lets three seconds pass, in which every task runs and every change is committed. */
  private void run() {
    for (int second = 0; second < 3; second++) {
      broker.timeMs += 1_000;
      broker.round();
      do {
        broker.log.commitAll();
        broker.runTasks();
      } while (broker.log.uncommitted() > 0);
    }
  }

  private void rejectARecord() {
    broker.topics.append(0);
    QueueCall.Target target = QueueCall.Target.of(queue());
    CompletableFuture<QueueCall.Received> received =
        broker.call(new QueueCall.Receive(target, ++holders, 1, 1_000, 0, 0, 1, List.of()));
    run();
    var _ = broker.call(new QueueCall.Settle(target, List.of(received.resultNow().messages().getFirst().lease()),
        new Settlement(Settlement.Action.REJECT, Settlement.DEFAULT, "")));
    run();
  }

  private long deadLetters() {
    return broker.topics.offsets(SimTopics.DEAD, 0).end();
  }

  private static Arguments revoke(Acl acl, String reason) {
    return Arguments.of(reason, new MetadataRecord.RemoveAcl(acl), new MetadataRecord.AclRecord(acl));
  }

  static Stream<Arguments> commonRevocations() {
    return Stream.of(revoke(READ_GROUP, "lacks READ on group jobs"), revoke(READ_TOPIC, "lacks READ on the topic"),
        Arguments.of("is disabled", amy(false), new MetadataRecord.RemoveUser("amy")));
  }

  static Stream<Arguments> queueRevocations() {
    return Stream.concat(commonRevocations(), Stream.of(revoke(WRITE_DEAD, "lacks WRITE on the dead-letter topic")));
  }

  static Stream<Arguments> subscriptionRevocations() {
    return Stream.concat(commonRevocations(), Stream.of(revoke(ALTER_CLUSTER, "lacks ALTER on the cluster")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("queueRevocations")
  void aDeadLetterIsKeptWhileTheOwnerIsRevoked(String reason, MetadataRecord revocation, MetadataRecord remedy) {
    create(owner(AMY), null);
    rejectARecord();
    broker.change(revocation);
    rejectARecord();
    broker.failOver(0, 0, true);
    run();
    assertThat(deadLetters()).isEqualTo(1);
    assertThat(blockedReason()).startsWith("Dead letters are not copied, because the owner User:amy " + reason);

    broker.change(remedy);
    run();
    assertThat(deadLetters()).isEqualTo(2);
    assertThat(blockedReason()).isNull();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("subscriptionRevocations")
  void aRecordThatIsLeasedAtTheRevocationIsNotPostedAndKeepsItsDelivery(String reason, MetadataRecord revocation,
      MetadataRecord remedy) {
    create(owner(AMY), HOOK);
    broker.topics.append(0);
    broker.runTasks();
    assertThat(broker.log.uncommitted()).as("the lease").isPositive();
    broker.change(revocation);
    broker.topics.append(0);
    run();
    broker.timeMs += 60_000;
    run();
    assertThat(posted).isEmpty();
    assertThat(blockedReason()).startsWith("Records are not posted, because the owner User:amy " + reason);

    broker.change(remedy);
    run();
    assertThat(posted).extracting(Message::deliveryCount).containsExactly(1, 1);
  }

  @Test
  void aSubscriptionPostsNothingUntilAQuorumRecoveryIsFinished() {
    create(null, HOOK);
    broker.change(QuorumRecovery.recordsOfStart(1).toArray(MetadataRecord[]::new));
    broker.topics.append(0);
    run();
    assertThat(posted).isEmpty();
    broker.change(QuorumRecovery.recordOfFinish());
    run();
    assertThat(posted).extracting(Message::deliveryCount).containsExactly(1);
  }

  @Test
  void aSubscriptionPostsWhileOnlyItsDeadLettersAreBlocked() {
    create(owner(AMY), HOOK);
    broker.change(new MetadataRecord.RemoveAcl(WRITE_DEAD));
    broker.topics.append(0);
    run();
    assertThat(posted).hasSize(1);
    assertThat(blockedReason()).startsWith("Dead letters are not copied");
  }

  @Test
  void aDeletedUsersSubscriptionWaitsForANewOwnerAlthoughTheNameAndItsAclsAreReused() {
    broker.change(amy(true));
    create(owner(AMY), HOOK);
    broker.change(new MetadataRecord.RemoveUser("amy"));
    broker.change(amy(true));
    broker.topics.append(0);
    run();
    assertThat(posted).isEmpty();
    assertThat(blockedReason()).contains("User:amy was deleted");

    broker.put(queue().with(SETTINGS, HOOK).ownedBy(owner(AMY)));
    run();
    assertThat(posted).hasSize(1);
  }

  @ParameterizedTest(name = "typed: {0}")
  @ValueSource(booleans = {false, true})
  void aSchemaThatIsAddedLaterBlocksAnOwnerWhoCouldNotRemoveIt(boolean typed) {
    create(owner(AMY), null);
    broker.change(
        typed ? new MetadataRecord.ConfigRecord(ConfigResource.topic(SimTopics.DEAD), "value.schema.validation", "id")
            : new MetadataRecord.SchemaRecord(broker.image().topic(SimTopics.DEAD).orElseThrow().id(), 1, "{}"));
    rejectARecord();
    assertThat(deadLetters()).isZero();
    broker.change(
        new MetadataRecord.AclRecord(allow("User:amy", Acl.ANY, ALTER_CONFIGS, ResourceType.TOPIC, SimTopics.DEAD)));
    run();
    assertThat(deadLetters()).isEqualTo(1);
  }

  @Test
  void aSuperUserNeedsNoAcl() {
    create(owner(new Caller("User:eve", Set.of("Group:admins"), "10.0.0.9")), null);
    rejectARecord();
    assertThat(deadLetters()).isEqualTo(1);
  }

  @Test
  void aQueueWithoutAnOwnerKeepsRunningAndIsReported() {
    create(null, null);
    rejectARecord();
    assertThat(deadLetters()).isEqualTo(1);
    assertThat(gauge("ottla.queue.ownerless")).isEqualTo(1);
    assertThat(newWarnings()).singleElement().asString()
        .startsWith("event=queues_without_owner count=1 first=\"jobs\"");
    assertThat(newWarnings()).isEmpty();
  }

  @Test
  void aBlockedQueueIsReportedOnceForEachReason() {
    create(owner(AMY), null);
    assertThat(gauge("ottla.queue.blocked") + gauge("ottla.queue.ownerless")).isZero();
    for (MetadataRecord revocation : List.of(new MetadataRecord.RemoveAcl(WRITE_DEAD), amy(false))) {
      broker.change(revocation);
      assertThat(newWarnings()).singleElement().asString().startsWith("event=queue_blocked queue=jobs");
      assertThat(newWarnings()).isEmpty();
    }
    assertThat(gauge("ottla.queue.blocked")).isEqualTo(1);
  }

  private List<String> newWarnings() {
    return log.newWarnings(List.of(queue()), broker.image());
  }

  private double gauge(String name) {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    broker.log.onWait = broker.log::commitAll;
    new QueueMetrics(meters, broker.coordinators()).refresh();
    return meters.get(name).tag("queue", "jobs").gauge().value();
  }

  @Test
  void theQueuesOfAShareGroupHaveOneTimeSeries() {
    create(null, null);
    broker.put(new QueueDefinition("jobs", new UUID(9, -1), 1, broker.image().topic(SimTopics.DEAD).orElseThrow().id(),
        0, "earliest", 0, List.of(), new QueueSettings(10_000, 1, List.of(0L), null, 100), null).forShareGroup());
    run();
    assertThat(gauge("ottla.queue.ownerless")).isEqualTo(2);
  }

  @Test
  void oneOwnerGetsHalfOfTheClustersQueuesAndStartOffsets() {
    QueueDefinition amys = broker.define("jobs", SETTINGS, null).ownedBy(owner(AMY));
    QueueImage others = QueueImage.EMPTY;
    for (int number = 0; number < QueueDefinition.MAX_QUEUES / 2; number++) {
      others = others.plus(new QueueDefinition("jobs", amys.queueId(), 1, new UUID(-1, number), 0, "latest", 0,
          List.of(), SETTINGS, null).ownedBy(amys.owner()));
    }
    QueueImage stored = others;
    assertThatThrownBy(() -> OwnerShare.require(stored, amys)).hasMessageContaining("User:amy would own 5001 queues");
    OwnerShare.require(stored, amys.ownedBy(owner(Caller.user("bob", AMY.host()))));
    OwnerShare.require(stored, amys.ownedBy(null));

    OwnerShare.require(stored.plus(amys), amys.startingAt(List.of(1L)));
    assertThatThrownBy(() -> OwnerShare.require(stored.plus(amys), amys.startingAt(Collections.nCopies(250_001, 1L))))
        .hasMessageContaining("250001 start offsets");
  }

  @Test
  void ownersNeedAuthenticationButNoAcls() {
    create(owner(AMY), HOOK);
    broker.change(amy(false));
    QueueOwners open = new QueueOwners(OwnerFixtures.security(Map.of()));
    assertThat(open.ownerFor(Caller.anonymous("10.0.0.1"), broker.image())).isNull();
    assertThat(open.blockedReason(queue(), broker.image())).isNull();
    assertThat(open.needsOwner(queue().ownedBy(null))).isFalse();
    assertThat(
        new QueueOwners(OwnerFixtures.security(Map.of("authorizer", "none", "authentication.mechanisms", "basic")))
            .blockedReason(queue(), broker.image()))
        .contains("is disabled");
  }
}
