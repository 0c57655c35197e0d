package io.ottla.broker.group;

import static io.ottla.broker.coordinator.ScriptedCluster.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ottla.broker.admin.AdminGateway;
import io.ottla.broker.coordinator.ScriptedCluster;
import io.ottla.broker.group.core.MemberSettings;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ClusterGroupGatewayTest {
  private static final String UNKNOWN = "INDETERMINATE";
  private static final String NO_MEMBER = "UNKNOWN_MEMBER_ID";
  private static final String NO_GROUP = "GROUP_ID_NOT_FOUND";
  private static final GroupCall<?> SEEK = new GroupCall.Seek("g", "m", List.of());

  private final ScriptedCluster cluster = new ScriptedCluster();
  private boolean disconnects;
  private long attemptMs;
  private Consumer<GroupCall<?>> onAttempt = _ -> {};
  private final GroupCalls coordinator = new GroupCalls() {
    @Override
    @SuppressWarnings("unchecked") // no test reads a successful response
    public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
      attemptMs = timeoutMs;
      onAttempt.accept(call);
      return cluster.respond((A) Boolean.TRUE);
    }
  };
  private final GroupGateway gateway =
      new ClusterGroupGateway(cluster.view, coordinator, _ -> coordinator, new AdminGateway() {
        @Override
        public <R extends AdminResponse> R administer(AdminRequest<R> request) {
          throw new AssertionError("the topic exists");
        }
      }, () -> cluster.nowMs, () -> !disconnects || cluster.attempts == 0);

  @BeforeEach
  void createTopic() {
    cluster.create(InternalTopic.OFFSETS, 1);
  }

  private String call(GroupCall<?> call, String responses) {
    cluster.script(responses);
    return outcome(() -> gateway.call(call));
  }

  static List<Arguments> rejections() {
    GroupCall<?> create = new GroupCall.CreateMember("g", "m", new MemberSettings(false, new TreeMap<>()));
    GroupCall<?> poll = new GroupCall.BeginPoll("g", "m", 1, 1, 1_000, null);
    return List.of(
        arguments(SEEK, NO_MEMBER, UNKNOWN),
        arguments(new GroupCall.Rewind("g", "m"), NO_MEMBER, UNKNOWN),
        arguments(new GroupCall.Subscribe("g", "m", new Subscription.None()), "NOT_AUTHORIZED", UNKNOWN),
        arguments(new GroupCall.Subscribe("g", "m", new Subscription.None()), NO_MEMBER, UNKNOWN),
        arguments(new GroupCall.Subscribe("g", "m", new Subscription.Pattern("orders.*")), NO_MEMBER, NO_MEMBER),
        arguments(new GroupCall.Commit("g", "m", List.of()), NO_MEMBER, UNKNOWN),
        arguments(new GroupCall.CommitDelivered("g", "m"), NO_MEMBER, UNKNOWN),
        arguments(new GroupCall.CommitForGroup("g", List.of()), "ILLEGAL_GROUP_STATE", UNKNOWN),
        arguments(new GroupCall.EndTransaction("g", 1, 1, false), "BUSY", UNKNOWN),
        arguments(create, "BUSY", UNKNOWN),
        arguments(create, "MEMBER_EXISTS", "MEMBER_EXISTS"),
        arguments(new GroupCall.DeleteMember("g", "m"), NO_MEMBER, "OK"),
        arguments(new GroupCall.DeleteGroup("g"), NO_GROUP, "OK"),
        arguments(new GroupCall.DeleteOffsets("g", "orders"), NO_GROUP, "OK"),
        arguments(new GroupCall.DeleteGroup("g"), "ILLEGAL_GROUP_STATE", UNKNOWN),
        arguments(poll, NO_MEMBER, NO_MEMBER),
        arguments(poll, "CONCURRENT_POLL", "CONCURRENT_POLL"),
        arguments(poll, "ILLEGAL_GROUP_STATE", "ILLEGAL_GROUP_STATE"),
        arguments(poll, "BUSY", UNKNOWN),
        arguments(new GroupCall.StartAt("g", "m", List.of()), NO_MEMBER, NO_MEMBER),
        arguments(new GroupCall.Deliver("g", "m", 1, List.of()), "CONCURRENT_POLL", "CONCURRENT_POLL"),
        arguments(new GroupCall.Confirm("g", "m", 1, true), NO_MEMBER, NO_MEMBER),
        arguments(new GroupCall.AwaitAssignment("g", "m", 0), NO_MEMBER, NO_MEMBER),
        arguments(new GroupCall.DescribeMember("g", "m"), NO_MEMBER, NO_MEMBER),
        arguments(new GroupCall.DescribeGroup("g"), NO_GROUP, NO_GROUP),
        arguments(new GroupCall.Committed("g"), "UNSTABLE_OFFSET_COMMIT", "UNSTABLE_OFFSET_COMMIT"));
  }

  @ParameterizedTest
  @MethodSource("rejections")
  void anUnknownOutcomeHidesALaterRejectionUnlessTheCallerNeedsIt(GroupCall<?> call, String rejection,
      String afterUnknown) {
    assertThat(call(call, "NOT_COORDINATOR " + rejection + " OK")).isEqualTo(rejection);
    assertThat(call(call, UNKNOWN + " NOT_COORDINATOR " + rejection + " OK")).isEqualTo(afterUnknown);
    assertThat(cluster.attempts).isEqualTo(3);
  }

  @Test
  void everyAttemptHasTheWholeWaitAndRetriesEndAfterFifteenSeconds() {
    assertThat(call(new GroupCall.Committed("g"), "NOT_COORDINATOR")).isEqualTo("NOT_COORDINATOR");
    assertThat(cluster.nowMs).isEqualTo(15_000);
    assertThat(attemptMs).isEqualTo(5_000 + GroupCall.TRANSACTION_WAIT_MS);
  }

  @Test
  void theRetriesOfACommitKeepTheTopicIdOfItsFirstAttempt() {
    cluster.log.create("orders", 1, 1);
    List<GroupCall<?>> sent = new ArrayList<>();
    onAttempt = call -> {
      sent.add(call);
      cluster.log.delete("orders");
      cluster.log.create("orders", 1, 1);
    };
    OffsetCommit offset = new OffsetCommit(new TopicPartition("orders", 0), new Position(7, -1), "");
    List<Function<OffsetCommit, GroupCall<?>>> commits = List.of(one -> new GroupCall.Commit("g", "m", List.of(one)),
        one -> new GroupCall.CommitForGroup("g", List.of(one)));
    for (Function<OffsetCommit, GroupCall<?>> commit : commits) {
      GroupCall<?> resolved = commit.apply(offset.inTopic(cluster.log.image().topic("orders").orElseThrow().id()));
      sent.clear();
      call(commit.apply(offset), "NOT_COORDINATOR OK");
      call(resolved, "OK"); // the client's own id is not replaced
      assertThat(sent).containsExactly(resolved, resolved, resolved);
    }
  }

  @Test
  void aRequestIsNotRetriedAfterItsClientHasDisconnected() {
    disconnects = true;
    assertThat(call(SEEK, UNKNOWN + " OK")).isEqualTo(UNKNOWN);
  }

  @Test
  void theEndOfAPollIsRetriedAfterItsClientHasDisconnected() {
    disconnects = true;
    cluster.script(UNKNOWN + " NOT_COORDINATOR OK");

    CompletableFuture<?> ended = gateway.begin(new GroupCall.Deliver("g", "m", 1, List.of()));

    assertThat(ended).succeedsWithin(Duration.ofMinutes(1));
    assertThat(cluster.attempts).isEqualTo(3);
  }

  @Test
  void atMostAThousandEndsOfPollsAreRetriedAtATime() {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    onAttempt = _ -> {
      if (!Thread.currentThread().equals(caller)) {
        recovered.join(); // only the retries wait
      }
    };
    GroupCall<?> end = new GroupCall.Deliver("g", "m", 1, List.of());
    cluster.script(UNKNOWN);

    CompletableFuture<?>[] retried = Stream.generate(() -> gateway.begin(end)).limit(1_100)
        .filter(ended -> !ended.isCompletedExceptionally()).toArray(CompletableFuture<?>[]::new);
    cluster.script("OK");
    recovered.complete(true);

    // The limit applies to the JVM, in which retries of an earlier test may still be running.
    assertThat(retried).hasSizeBetween(900, 1_000);
    assertThat(CompletableFuture.allOf(retried)).succeedsWithin(Duration.ofMinutes(1));
    cluster.script(UNKNOWN + " OK");
    CompletableFuture<?> next = gateway.begin(end);
    assertThat(next).as("a retry after the others have ended").succeedsWithin(Duration.ofMinutes(1));
  }
}
