package io.ottla.broker.group.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.group.core.ConsumerHeartbeats.Heartbeat;
import io.ottla.broker.group.core.ConsumerHeartbeats.Reply;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicOrigin;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The consumer protocol of KIP-848 (G11). */
class ConsumerHeartbeatsTest extends KafkaFixture {
  private CoordinatorResult<Reply> joinWith(String id, String regex, @Nullable String assignor) {
    return send(new Heartbeat(GROUP, id, 0, new MemberClient("", "", null, null), REBALANCE_MS, null, regex, assignor,
        Set.of()));
  }

  @Test
  void aPartitionMovesOnlyAfterItsOwnerNoLongerReportsIt() {
    assertThat(accepted(joinByHeartbeat("a", null)).assignment()).hasSize(4);
    assertThat(accepted(joinByHeartbeat("b", null)).assignment()).isEmpty();
    assertThat(accepted(beat("a", 1, null))).isEqualTo(new Reply(1, 500, new TreeSet<>(ids(0, 1))));
    accepted(beat("a", 1, ids(0, 1, 2)));
    failOver();
    assertThat(accepted(beat("b", 2, null)).assignment()).isNull();
    accepted(commitAs("a", 1, 5));

    assertThat(accepted(beat("a", 1, ids(0, 1))).epoch()).isEqualTo(3);
    assertThat(accepted(beat("b", 2, null))).isEqualTo(new Reply(4, 500, new TreeSet<>(ids(2, 3))));
    assertThat(refused(coordinator.kafkaOffsets().commit(sender("a", 1), 1,
        List.of(new OffsetCommit(orders(2), at(1), "")), null, now()))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
    failOver();
    assertThat(accepted(beat("a", 3, null))).isEqualTo(new Reply(3, 500, null));
  }

  @Test
  void theSettingsOfAGroupApplyToItsRunningMembersAndAfterAFailover() {
    assertThat(accepted(joinByHeartbeat("a", null)).intervalMs()).isEqualTo(500);
    topicsAre(new FakeTopics(topics.byName(), Map.of(GROUP,
        Map.of("consumer.session.timeout.ms", "50000", "consumer.heartbeat.interval.ms", "7000"))));

    pass(50_000);
    assertThat(coordinator.nextExpiryMs()).isEqualTo(now().monotonicMs() + 1);
    assertThat(accepted(beat("a", 1, null)).intervalMs()).isEqualTo(7_000);
    failOver();
    assertThat(accepted(beat("a", 1, null)).intervalMs()).isEqualTo(7_000);
    pass(50_001);
    assertThat(refused(beat("a", 1, null))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void thePreviousEpochIsARetryOnlyWithPartitionsThatTheMemberOwns() {
    accepted(joinByHeartbeat("a", null));
    accepted(joinByHeartbeat("b", null));
    accepted(beat("a", 1, null));
    accepted(beat("a", 1, ids(0, 1)));

    assertThat(accepted(beat("a", 1, ids(0, 1)))).isEqualTo(new Reply(3, 500, new TreeSet<>(ids(0, 1))));
    assertThat(refused(beat("a", 1, ids(0, 1, 2)))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
    assertThat(refused(beat("a", 4, ids()))).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
  }

  @Test
  void aMemberThatDoesNotReleaseItsPartitionsIsRemovedAfterTheRebalanceTimeout() {
    accepted(joinByHeartbeat("a", null));
    accepted(joinByHeartbeat("b", null));
    for (int i = 0; i <= REBALANCE_MS / 1_000; i++) {
      accepted(beat("a", 1, null));
      accepted(beat("b", 2, null));
      pass(1_000);
    }
    assertThat(accepted(beat("b", 2, null)).assignment()).hasSize(4);
    assertThat(refused(beat("a", 1, null))).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  @Test
  void aStaticMemberIsReplacedOnlyAfterItHasLeft() {
    accepted(joinByHeartbeat("a", "one"));
    assertThat(refused(joinByHeartbeat("a2", "one"))).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
    accepted(send(new Heartbeat(GROUP, "a", -2, new MemberClient("", "", "one", null), -1, null, null, null, null)));
    assertThat(refused(commitAs("a", -2, 1))).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);

    assertThat(accepted(joinByHeartbeat("a2", "one")).assignment()).hasSize(4);
    assertThat(memberIds()).containsExactly("a2");
  }

  @Test
  void theRangeAssignorCoPartitionsTheTopicsOfARegexIncludingNewOnes() {
    assertThat(refused(joinWith("a", ".*", "sticky"))).isEqualTo(ErrorCode.UNSUPPORTED_ASSIGNOR);
    accepted(joinWith("b", "(^ord.*)|(^pay[a-z]{5}$)", "range"));
    accepted(joinWith("a", "orders|payments", null));
    topicsAre(topics.with("payments", 2, 4).with("payments2", 3, 4));
    accepted(beat("b", 1, null));

    assertThat(accepted(beat("b", 1, ids(2, 3))).assignment()).containsExactly(id(1, 2), id(1, 3), id(2, 2), id(2, 3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "(?=a)", "((a{100}){100}){100}", "(a{1,999}){1,999}", "a{999}\\Q\\E{999}",
      "(?i)\\x{1c80}", "(?i)[a-ä]"})
  void aMalformedOrExpensiveRegexIsRejectedAndNotStored(String regex) {
    assertThat(refused(joinWith("a", regex, null))).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    assertThat(log.records).isEmpty();
  }

  @Test
  void aGroupWhoseRegexesMatchNothingDoesNotEvaluateThemForEveryRequest() {
    accepted(joinWith("a", "pay.*", null));
    accepted(joinWith("b", "ship.*", null));
    CountingTopics counting = new CountingTopics(topics);
    coordinator.updateTopics(counting, ++metadataIndex);

    accepted(beat("a", 1, null));
    accepted(beat("b", 2, null));
    accepted(coordinator.groups(now()));
    assertThat(counting.scans).isEqualTo(2);
  }

  @Test
  void aDescriptionComputesAnUncachedTargetAssignmentOnceForAllMembers() {
    accepted(joinWith("a", "pay.*", null));
    accepted(joinWith("b", "pay.*", null));
    CountingTopics counting = new CountingTopics(topics.with("payments", 2, 100));
    coordinator.updateTopics(counting, ++metadataIndex);

    assertThat(accepted(coordinator.describeForKafka(GROUP)).members())
        .allSatisfy(member -> assertThat(member.target().getFirst().partitions()).hasSize(50));
    assertThat(counting.scans).as("one scan for the group's state and one for the targets").isEqualTo(2);
  }

  /** Replaces the topics with this many, whose names have the given length. */
  private void createTopics(int count, int length) {
    SortedMap<String, Topics.Topic> all = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      String name = ("t" + i + "-".repeat(length)).substring(0, length);
      all.put(name, new Topics.Topic(new UUID(1, i), name, 1, TopicOrigin.NO_PREDECESSOR));
    }
    topicsAre(new FakeTopics(all));
  }

  @Test
  void theDistinctRegexesOfAGroupShareALimitOnTheCostOfMatching() {
    createTopics(200, 200);
    accepted(joinWith("a", "a".repeat(900), null));
    accepted(joinWith("b", "a".repeat(900), null));
    int written = log.records.size();

    assertThat(reason(joinWith("c", "c".repeat(900), null), ErrorCode.INVALID_REGULAR_EXPRESSION)).contains("steps");
    assertThat(refused(send(new Heartbeat(GROUP, "b", 2, new MemberClient("", "", null, null), -1, null,
        "b".repeat(900), null, null)))).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    assertThat(log.records).hasSize(written);
  }

  @Test
  void aRunningMemberIsRejectedOnlyWhenNewTopicsRaiseTheCostToTwiceTheLimit() {
    accepted(joinWith("a", "a".repeat(900), null));
    createTopics(400, 200);
    accepted(beat("a", 1, null));

    createTopics(600, 200);
    assertThat(refused(beat("a", 1, null))).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION);
    accepted(beat("a", ConsumerHeartbeats.LEAVE, null));
  }

  @Test
  void theTopicsThatTheMembersOfAGroupMatchAreLimited() {
    Group group = new Group(GROUP);
    MemberState member = MemberState.created(0, user).subscribed(names())
        .with(new KafkaMember(new MemberClient("", "", null, null), 0, 0, "t.*", "", new TreeSet<>(), null));
    for (int i = 0; i < 500; i++) {
      group.apply(new GroupEntry.OfMember(GROUP, "m" + i, member));
    }
    createTopics(1_000, 5);

    assertThatThrownBy(() -> RegexLimits.check(group, "new", member, topics)).hasMessageContaining("match 501000");
    RegexLimits.check(group, "new", member, topics.without("t0---").without("t1---").with("x", 1, 1).with("y", 2, 1));
  }

  @Test
  void listingGroupsEvaluatesNoRegexAndDeletingOffsetsEvaluatesEachOnce() {
    accepted(joinWith("a", "pay.*", null));
    accepted(joinWith("b", "pay.*", null));
    CountingTopics counting = new CountingTopics(topics);
    coordinator.updateTopics(counting, ++metadataIndex);

    assertThat(accepted(coordinator.groups(now())).getFirst().state()).isEqualTo(GroupDescription.State.RECONCILING);
    accepted(coordinator.kafkaOffsets().delete(GROUP, List.of(orders(0))));
    assertThat(counting.scans).isEqualTo(1);
    accepted(beat("a", 1, null));
    assertThat(accepted(coordinator.groups(now())).getFirst().state()).isEqualTo(GroupDescription.State.STABLE);
  }

  /** Counts how often a subscription is matched against all topic names. */
  private static final class CountingTopics implements Topics {
    private final Topics topics;
    private int scans;

    CountingTopics(Topics topics) {
      this.topics = topics;
    }

    @Override
    public Optional<Topic> topic(String name) {
      return topics.topic(name);
    }

    @Override
    public Optional<Topic> topic(UUID id) {
      return topics.topic(id);
    }

    @Override
    public Iterable<String> allNames() {
      return topics.allNames();
    }

    @Override
    public Iterable<String> names(MemberSettings member) {
      scans++;
      return topics.names(member);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".{0,#}", "^{0,#}^{0,#}", "^{#}^{#}", "(){0,#}", "(.?){#}", "(^*){0,#}"})
  void theLargestAcceptedRepetitionFitsTheStackOfABrokerThread(String template) {
    for (String nested : List.of(template, "(".repeat(99) + template + ")?".repeat(99))) {
      FutureTask<Integer> largest = new FutureTask<>(() -> largestAccepted(nested));
      Thread.ofPlatform().stackSize(512 << 10).start(largest); // the brokers run with -Xss512k
      assertThat(largest).succeedsWithin(Duration.ofMinutes(1)).matches(count -> count > 0);
    }
  }

  /** Matches a name with growing counts in place of the # sign, and returns the last count that was accepted. */
  private static int largestAccepted(String template) {
    int largest = 0;
    try {
      for (int count = 1; count <= 1_000; count += 1 + count / 20) {
        var _ = TopicRegex.compile(template.replace("#", String.valueOf(count))).matches("orders");
        largest = count;
      }
    } catch (OttlaException e) {
      assertThat(e.getMessage()).contains("too complex");
    }
    return largest;
  }

  @Test
  void theEpochWrapsAroundToOne() {
    log.records
        .add(GroupRecordFormat.write(new GroupEntry.OfKafkaGroup(GROUP, KafkaGroupState.consumer(Integer.MAX_VALUE))));
    failOver();
    assertThat(accepted(joinByHeartbeat("a", null)).epoch()).isEqualTo(1);
  }
}
