package io.ottla.broker.coordinator;

import static io.ottla.broker.coordinator.ScriptedCluster.outcome;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The coordinators of a broker are represented by the broker's id. */
class CoordinatorRouterTest {
  private static final InternalTopic TOPIC = InternalTopic.QUEUES;

  private final ScriptedCluster cluster = new ScriptedCluster();
  private Runnable topicCreation = () -> {
    throw new AssertionError("the topic exists");
  };
  private final CoordinatorRouter<Integer> router = new CoordinatorRouter<>(TOPIC, cluster.view, 1,
      at -> at.port() - 9_000, () -> topicCreation.run(), () -> cluster.nowMs);

  private String call(RetryPolicy policy) {
    return outcome(() -> router.call("key", policy, () -> {}, (broker, _, _, _) -> cluster.respond(broker)));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # responses                                            | change          | query           | attempts
      OK                                                     | OK              | OK              | 1
      NOT_COORDINATOR COORDINATOR_LOAD_IN_PROGRESS OK        | OK              | OK              | 3
      INDETERMINATE REQUEST_TIMED_OUT NOT_COORDINATOR OK     | OK              | OK              | 4
      NOT_AUTHORIZED OK                                      | NOT_AUTHORIZED  | NOT_AUTHORIZED  | 1
      NOT_COORDINATOR NOT_AUTHORIZED OK                      | NOT_AUTHORIZED  | NOT_AUTHORIZED  | 2
      BUSY OK                                                | BUSY            | BUSY            | 1
      STORAGE_FULL OK                                        | STORAGE_FULL    | STORAGE_FULL    | 1
      INTERNAL OK                                            | INTERNAL        | INTERNAL        | 1
      INDETERMINATE INTERNAL OK                              | INTERNAL        | INTERNAL        | 2
      INDETERMINATE NOT_AUTHORIZED OK                        | INDETERMINATE   | NOT_AUTHORIZED  | 2
      STORAGE_ERROR NOT_COORDINATOR BUSY OK                  | STORAGE_ERROR   | BUSY            | 3
      """)
  void aRejectionAfterAnUnknownOutcomeIsReportedOnlyIfItIsConclusive(String responses, String change, String query,
      int attempts) {
    cluster.create(TOPIC, 1);
    cluster.script(responses);
    assertThat(call(RetryPolicy.DEFAULT)).isEqualTo(change);
    assertThat(cluster.attempts).isEqualTo(attempts);
    cluster.script(responses);
    assertThat(call(RetryPolicy.query(1_000, 1_000, RetryPolicy::isTransient))).isEqualTo(query);
    assertThat(cluster.attempts).isEqualTo(attempts);
  }

  @ParameterizedTest
  @CsvSource({"NOT_COORDINATOR,NOT_COORDINATOR", "INDETERMINATE NOT_COORDINATOR,INDETERMINATE"})
  void retriesEndAfterTheWaitAndTheRetryTime(String responses, String expected) {
    cluster.create(TOPIC, 1);
    cluster.script(responses);
    assertThat(call(RetryPolicy.DEFAULT.withWait(2_000))).isEqualTo(expected);
    assertThat(cluster.nowMs).isEqualTo(17_000);
  }

  @Test
  void aRetryHasOnlyTheRemainingWait() {
    cluster.create(TOPIC, 1);
    cluster.script("NOT_COORDINATOR INDETERMINATE OK");
    List<String> attempts = new ArrayList<>();
    router.call("key", RetryPolicy.DEFAULT.withWait(2_000), () -> cluster.nowMs += 1_000,
        (broker, _, timeoutMs, afterUnknown) -> {
          attempts.add(timeoutMs + " " + afterUnknown);
          return cluster.respond(broker);
        });
    assertThat(attempts).containsExactly("12000 false", "10995 false", "10000 true");
  }

  @Test
  void aSilentCoordinatorIsAbandonedAsSoonAsItsPartitionHasANewLeader() {
    UUID topic = cluster.create(TOPIC, 1);
    String response = router.call("key", RetryPolicy.DEFAULT, () -> {}, (broker, _, _, afterUnknown) -> {
      if (broker != 1) {
        return CompletableFuture.completedFuture(broker + " " + afterUnknown);
      }
      cluster.log.change(topic, 0, List.of(2, 3), 2);
      return new CompletableFuture<>();
    });
    assertThat(response).isEqualTo("2 true");
  }

  @Test
  void aRequestThatIsNotRepeatableIsNotRepeatedAfterItsTimeout() {
    cluster.create(TOPIC, 1);
    assertThat(outcome(() -> router.call("key", RetryPolicy.DEFAULT.withErrors(_ -> false, _ -> false),
        () -> cluster.nowMs += 10_000, (_, _, _, _) -> {
          cluster.attempts++;
          return new CompletableFuture<>();
        }))).isEqualTo("INDETERMINATE");
    assertThat(cluster.attempts).isEqualTo(1);
  }

  @Test
  void anInterruptedRequestHasAnUnknownOutcome() {
    cluster.create(TOPIC, 1);
    Thread.currentThread().interrupt();
    String outcome = outcome(() -> router.call("key", RetryPolicy.DEFAULT.withErrors(_ -> false, _ -> false), () -> {},
        (_, _, _, _) -> new CompletableFuture<>()));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(outcome).isEqualTo("INDETERMINATE");
  }

  @Test
  void aPartitionWithoutALeaderRejectsTheRequest() {
    cluster.log.change(cluster.create(TOPIC, 1), 0, List.of(), PartitionState.NO_LEADER);
    assertThat(call(RetryPolicy.DEFAULT)).isEqualTo("LEADER_NOT_AVAILABLE");
    assertThat(cluster.attempts).isZero();
  }

  @Test
  void aLostResponseToTheTopicsCreationDoesNotHideARejection() {
    topicCreation = () -> {
      cluster.create(TOPIC, 1);
      throw ErrorCode.INDETERMINATE.exception("lost");
    };
    cluster.script("UNKNOWN_MEMBER_ID");
    assertThat(call(RetryPolicy.DEFAULT)).isEqualTo("UNKNOWN_MEMBER_ID");
  }

  @Test
  void aRejectedCreationOfTheTopicFailsTheRequest() {
    topicCreation = () -> {
      throw ErrorCode.INVALID_REQUEST.exception("rejected");
    };
    assertThat(call(RetryPolicy.DEFAULT)).isEqualTo("INVALID_REQUEST");
    assertThat(cluster.nowMs).isZero();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      # responses                                     | leader | outcome                      | elapsed ms
      NOT_COORDINATOR COORDINATOR_LOAD_IN_PROGRESS OK | true   | OK                           | 15
      COORDINATOR_LOAD_IN_PROGRESS                    | true   | COORDINATOR_LOAD_IN_PROGRESS | 1000
      NOT_COORDINATOR OK                              | false  | NOT_COORDINATOR              | 0
      LEADER_NOT_AVAILABLE OK                         | true   | LEADER_NOT_AVAILABLE         | 0
      INDETERMINATE OK                                | true   | INDETERMINATE                | 0
      """)
  void aLocalRequestWaitsOnlyForALoadingCoordinator(String responses, boolean leader, String expected, long elapsedMs) {
    cluster.script(responses);
    assertThat(outcome(() -> router.callLocal(1_000, () -> leader, () -> {}, cluster::respond))).isEqualTo(expected);
    assertThat(cluster.nowMs).isEqualTo(elapsedMs);
  }

  @Test
  void aWaitingLocalRequestIsCancelledWhenItsCheckFails() {
    CompletableFuture<Boolean> waiting = new CompletableFuture<>();
    assertThat(outcome(() -> router.callLocal(1_000, () -> true, () -> {
      throw ErrorCode.NOT_AUTHORIZED.exception("revoked");
    }, _ -> waiting))).isEqualTo("NOT_AUTHORIZED");
    assertThat(waiting).isCancelled();
  }

  @Test
  void aListingQueriesEachSelectedLeaderOnceAndIsNeverPartial() {
    UUID topic = cluster.create(TOPIC, 3);
    cluster.log.change(topic, 1, List.of(2, 3), 3);
    cluster.script("OK");
    assertThat(router.queryAll(_ -> true, 1_000, (broker, led) -> cluster.respond(broker + ":" + led)))
        .containsExactly("1:[0, 2]", "3:[1]");
    assertThat(router.queryAll(broker -> broker == 3, 1_000, (broker, _) -> cluster.respond(broker)))
        .containsExactly(3);

    cluster.script("OK INDETERMINATE");
    assertThat(outcome(() -> router.queryAll(_ -> true, 1_000, (broker, _) -> cluster.respond(broker))))
        .isEqualTo("LEADER_NOT_AVAILABLE");
    cluster.script("OK");
    cluster.log.change(topic, 2, List.of(), PartitionState.NO_LEADER);
    assertThat(outcome(() -> router.queryAll(_ -> true, 1_000, (broker, _) -> cluster.respond(broker))))
        .isEqualTo("LEADER_NOT_AVAILABLE");
  }
}
