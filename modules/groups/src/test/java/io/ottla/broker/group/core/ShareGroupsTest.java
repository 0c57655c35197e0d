package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.GroupMemory.Kind;
import io.ottla.broker.group.core.ShareMessages.Heartbeat;
import io.ottla.broker.group.core.ShareMessages.Listed;
import io.ottla.broker.group.core.ShareMessages.MissingQueue;
import io.ottla.broker.group.core.ShareMessages.Participant;
import io.ottla.broker.group.core.ShareMessages.Reply;
import io.ottla.broker.group.core.Topics.Topic;
import io.ottla.common.error.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupsTest extends GroupFixture {
  private static final long SESSION_MS = 45_000;

  private final Set<UUID> queues = new HashSet<>();
  private Map<String, String> configs = Map.of();
  private @Nullable String user;
  private boolean createdOverHttp;

  private final class WithQueues implements Topics {
    @Override
    public Optional<Topic> topic(String name) {
      return topics.topic(name);
    }

    @Override
    public Optional<Topic> topic(UUID id) {
      return topics.topic(id);
    }

    @Override
    public Iterable<String> names(MemberSettings member) {
      return topics.allNames();
    }

    @Override
    public Iterable<String> allNames() {
      return topics.allNames();
    }

    @Override
    public boolean isQueue(String name) {
      return name.equals(GROUP) && !queues.isEmpty();
    }

    @Override
    public boolean hasQueue(String group, UUID topicId) {
      return group.equals(GROUP) && queues.contains(topicId);
    }

    @Override
    public boolean hasShareQueue(String name) {
      return isQueue(name) && !createdOverHttp;
    }

    @Override
    public Map<String, String> groupConfigs(String group) {
      return configs;
    }
  }

  @BeforeEach
  void loadWithoutQueues() {
    failOver();
  }

  private ShareGroups share() {
    coordinator.updateTopics(new WithQueues(), metadataIndex);
    return coordinator.shareGroups();
  }

  /** Creates a heartbeat, whose subscription is unchanged if no topic is given. */
  private static Heartbeat beat(String member, int epoch, String... names) {
    return new Heartbeat(GROUP, member, epoch, new MemberClient("app", "/host", null, null),
        names.length == 0 ? null : new TreeSet<>(List.of(names)));
  }

  private CoordinatorResult<List<MissingQueue>> send(Heartbeat beat) {
    return share().heartbeat(beat, user, now());
  }

  /** Runs both steps of a heartbeat, and creates the missing queues in between. */
  private Reply complete(Heartbeat beat) {
    accepted(send(beat)).forEach(missing -> queues.add(missing.topicId()));
    return accepted(share().reply(beat));
  }

  private List<String> members() {
    return accepted(share().describe(GROUP, now())).members().stream().map(Participant::id).toList();
  }

  private CoordinatorResult<?> createConsumer() {
    return coordinator.members().create(GROUP, "http", new MemberSettings(false, new TreeMap<>()), now());
  }

  @Test
  void aTopicIsAssignedOnlyOnceItsQueueExists() {
    configs = Map.of("share.session.timeout.ms", "60000", "share.heartbeat.interval.ms", "15000");
    Heartbeat join = beat("a", 0, "orders", "unknown");
    assertThat(accepted(send(join))).containsExactly(new MissingQueue("orders", new UUID(0, 1), 0));
    Reply waiting = accepted(share().reply(join));
    assertThat(waiting).isEqualTo(new Reply(1, ShareGroups.PENDING_INTERVAL_MS, List.of()));

    assertThat(complete(beat("a", 1))).isEqualTo(new Reply(2, 15_000, List.of(topics.topic("orders").orElseThrow())));
    nowMs += 60_000;
    assertThat(complete(beat("a", 2))).isEqualTo(new Reply(2, 15_000, null));
    assertThat(complete(beat("b", 0, "orders")).assignment()).extracting(Topic::partitions).containsExactly(4);
    assertThat(log.records).isEmpty();
  }

  @Test
  void aChangedAssignmentIsRepeatedUntilTheClientConfirmsIt() {
    int first = complete(beat("a", 0, "orders")).epoch();
    int last = first;
    for (int partitions = 5; partitions <= 7; partitions++) { // every response is lost
      topics = topics.with("orders", 1, partitions);
      Reply reply = complete(beat("a", first));
      assertThat(reply.assignment()).extracting(Topic::partitions).containsExactly(partitions);
      assertThat(complete(beat("a", first))).isEqualTo(reply);
      last = reply.epoch();
    }
    assertThat(complete(beat("a", last)).assignment()).isNull();
    assertThat(refused(send(beat("a", first)))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(refused(send(beat("a", last + 1)))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(complete(beat("a", 0, "orders")).assignment()).hasSize(1);
  }

  @Test
  void aTopicThatIsCreatedAfterTheSubscriptionCountsAsNewForEveryMember() {
    int epoch = complete(beat("a", 0, "orders", "later")).epoch();
    topics = topics.with("later", 2, 1).with("orders", 3, 1).with("old", 4, 1);

    assertThat(accepted(send(beat("b", 0, "later")))).extracting(MissingQueue::lookBackMs)
        .containsExactly(Long.MAX_VALUE);
    assertThat(accepted(send(beat("a", epoch, "later", "old", "orders")))).extracting(MissingQueue::lookBackMs)
        .containsExactly(Long.MAX_VALUE, 0L, Long.MAX_VALUE);
  }

  @Test
  void aQueueWhoseCreationWasDeferredDoesNotLookBack() {
    accepted(send(beat("a", 0, "orders")));
    nowMs += 7_000;

    assertThat(accepted(send(beat("b", 0, "orders")))).extracting(MissingQueue::lookBackMs).containsExactly(0L);
  }

  @Test
  void aMemberThatJoinsAgainAfterAFailoverLooksBackUntilItsQueuesExist() {
    int epoch = complete(beat("a", 0, "orders", "later")).epoch();
    failOver();
    topics = topics.with("later", 2, 1);
    assertThat(refused(send(beat("a", epoch)))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    assertThat(accepted(send(beat("new", 0, "later")))).extracting(MissingQueue::lookBackMs).containsExactly(0L);

    Heartbeat join = beat("a", 0, "orders", "later");
    assertThat(accepted(send(join)))
        .containsExactly(new MissingQueue("later", new UUID(0, 2), ShareGroups.FAILOVER_MS));
    epoch = accepted(share().reply(join)).epoch(); // the creation was deferred
    nowMs += 1_000;
    assertThat(accepted(send(beat("a", epoch)))).extracting(MissingQueue::lookBackMs)
        .containsExactly(ShareGroups.FAILOVER_MS);
  }

  @Test
  void aMemberJoinsAgainAfterItsSessionOrItsCoordinatorHasEnded() {
    int a = complete(beat("a", 0, "orders")).epoch();
    int b = complete(beat("b", 0, "orders")).epoch();
    nowMs += SESSION_MS;
    b = complete(beat("b", b)).epoch();
    nowMs++;
    assertThat(members()).containsExactly("b");
    assertThat(refused(send(beat("a", a)))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

    failOver();
    assertThat(refused(send(beat("b", b)))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    accepted(send(beat("b", ShareMessages.LEAVE)));
    assertThat(members()).isEmpty();
  }

  @Test
  void aNameIsAShareGroupOrAConsumerGroup() {
    complete(beat("a", 0, "unknown"));
    assertThat(refused(createConsumer())).isEqualTo(ErrorCode.QUEUE_NAME_IN_USE);
    accepted(send(beat("a", ShareMessages.LEAVE)));
    accepted(createConsumer());

    assertThat(refused(send(beat("a", 0, "orders")))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(refused(share().lock(GROUP, true, null, now()))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    assertThat(accepted(share().list(now()))).isEmpty();
  }

  @Test
  void noMemberJoinsWhileTheOffsetsChange() {
    complete(beat("a", 0, "orders"));
    assertThat(refused(share().lock(GROUP, false, null, now()))).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    nowMs += SESSION_MS + 1;
    accepted(share().lock(GROUP, false, null, now()));
    accepted(share().lock(GROUP, false, null, now()));
    accepted(share().unlock(GROUP, false, now()));
    nowMs += ShareGroups.LOCK_MS - 1;
    accepted(share().extendLock(GROUP, now()));
    nowMs += ShareGroups.LOCK_MS - 1;
    assertThat(refused(send(beat("a", 0, "orders")))).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

    nowMs++;
    complete(beat("a", 0, "orders"));
    assertThat(refused(share().extendLock(GROUP, now()))).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
  }

  @Test
  void aGroupCountsAsEmptyOnlyAfterItsMembersHadTimeToJoinAgain() {
    configs = Map.of("share.heartbeat.interval.ms", "15000");
    complete(beat("a", 0, "orders"));
    failOver(new WithQueues());
    coordinator.tick(now());
    nowMs += 15_000 + ShareGroups.REJOIN_MARGIN_MS - 1;
    assertThat(List.of(refused(share().lock(GROUP, false, null, now())),
        refused(share().lock(GROUP, true, null, now())), refused(share().subscribers(GROUP, "orders", now()))))
        .containsOnly(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    accepted(share().lock("new", true, null, now()));
    createdOverHttp = true;
    assertThat(accepted(share().subscribers(GROUP, "orders", now()))).isEmpty();

    nowMs++;
    accepted(share().lock(GROUP, false, null, now()));
  }

  @Test
  void aGroupOutlivesItsLastQueueForALimitedTime() {
    queues.add(new UUID(0, 1));
    accepted(share().lock(GROUP, false, null, now()));
    queues.clear();
    accepted(share().unlock(GROUP, false, now()));
    assertThat(accepted(share().list(now()))).containsExactly(new Listed(GROUP, false));

    nowMs += ShareGroups.EMPTY_RETENTION_MS;
    coordinator.tick(now());
    assertThat(memory.used(Kind.CONSUMERS)).isZero();
    assertThat(refused(share().describe(GROUP, now()))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  private static String[] unknownTopics(int count) {
    return IntStream.range(0, count).mapToObj(number -> "t" + number).toArray(String[]::new);
  }

  @Test
  void membersAndSubscriptionsAreBounded() {
    assertThat(refused(send(beat("a", 0, unknownTopics(ShareGroups.MAX_TOPICS + 1)))))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused(send(beat("a", 0)))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused(send(beat("", 0, "orders")))).isEqualTo(ErrorCode.INVALID_REQUEST);
    IntStream.range(0, 4).forEach(number -> complete(beat("m" + number, 0, unknownTopics(ShareGroups.MAX_TOPICS))));
    assertThat(reason(send(beat("m4", 0, unknownTopics(ShareGroups.MAX_TOPICS))), ErrorCode.GROUP_MAX_SIZE_REACHED))
        .contains("bytes");
    complete(beat("m4", 0, "orders"));
    assertThat(reason(send(beat("m5", 0, "orders")), ErrorCode.GROUP_MAX_SIZE_REACHED)).contains("5 members");
    complete(beat("m4", 0, "orders"));
  }

  @Test
  void aUserTakesAtMostHalfOfTheMemoryAndARejectedHeartbeatTakesNone() {
    memory = new GroupMemory(20_000);
    failOver();
    user = "User:a";
    assertThat(refused(send(beat("a", 0, unknownTopics(60))))).isEqualTo(ErrorCode.BUSY);
    assertThat(memory.used(Kind.CONSUMERS)).isZero();
    int epoch = complete(beat("a", 0, unknownTopics(30))).epoch();
    assertThat(refused(send(beat("a", epoch, unknownTopics(60))))).isEqualTo(ErrorCode.BUSY);
    user = "User:b";
    complete(beat("b", 0, unknownTopics(30)));
    complete(beat("a", epoch, "orders"));

    nowMs += SESSION_MS + 1;
    coordinator.tick(now());
    assertThat(memory.used(Kind.CONSUMERS)).isZero();
  }
}
