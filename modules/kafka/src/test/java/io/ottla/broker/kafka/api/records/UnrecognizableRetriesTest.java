package io.ottla.broker.kafka.api.records;

import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The broker does not wait for the retries of a producer such as kafkajs, whose attempts all differ. */
@Timeout(120)
class UnrecognizableRetriesTest {
  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);
  private final Queue<Runnable> held = new ArrayDeque<>();

  @BeforeEach
  void start() {
    broker.metadata.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
    broker.create("t", 1);
    broker.create("other", 1);
    broker.sharesFlushes = false;
    broker.timer = (task, _) -> held.add(task);
    client.hasRecognizableRetries = false;
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private CompletableFuture<Errors> enqueue(String topic, String value) {
    return client.begin(topic, TestClient.batch(value)).thenApply(TestClient::error);
  }

  private CompletableFuture<Errors> send(String topic, String value) {
    var response = enqueue(topic, value);
    broker.runLoop();
    return response;
  }

  private Errors await(CompletableFuture<Errors> response) {
    while (!held.isEmpty()) {
      held.remove().run();
    }
    return response.join();
  }

  @Test
  void aLackOfReplicasIsReportedImmediatelyAndNotRemembered() {
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    assertThat(send("t", "a")).isCompletedWithValue(NOT_ENOUGH_REPLICAS);
    assertThat(client.retainedBytes).isZero();
    Outage.TOO_FEW_REPLICAS.end(broker, "t");
    assertThat(send("t", "b")).isCompletedWithValue(NONE);
    assertThat(broker.values("t")).containsExactly("b");
  }

  @Test
  void aStoredValueOfTheRemovedSettingForUnnamedClientsIsIgnored() {
    broker.metadata
        .add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "unnamed.client.retry.order.enable", "true"));
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    assertThat(send("t", "a")).isCompletedWithValue(NOT_ENOUGH_REPLICAS);
  }

  @Test
  void concurrentBatchesForAPartitionWithoutReplicasDoNotDelayAnotherTopic() {
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    var first = enqueue("t", "a");
    var second = enqueue("t", "b");
    assertThat(send("other", "x")).isCompletedWithValue(NONE);
    assertThat(Stream.of(first, second).map(this::await)).containsOnly(NOT_ENOUGH_REPLICAS);
    Outage.TOO_FEW_REPLICAS.end(broker, "t");
    assertThat(send("t", "c")).isCompletedWithValue(NONE);
    assertThat(client.retainedBytes).isZero();
  }

  @Test
  void aRejectionBlocksOnlyTheBatchesThatHaveAlreadyArrived() {
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    Outage.NO_LEADER.begin(broker, "other");
    var rejected = enqueue("t", "a");
    var waiting = enqueue("other", "x");
    var overtaking = send("t", "b");
    assertThat(rejected).isCompletedWithValue(NOT_ENOUGH_REPLICAS);
    Outage.TOO_FEW_REPLICAS.end(broker, "t");
    Outage.NO_LEADER.end(broker, "other");
    var retry = send("t", "A");
    assertThat(Stream.of(waiting, overtaking, retry).map(this::await))
        .containsExactly(NONE, NOT_LEADER_OR_FOLLOWER, NONE);
    assertThat(broker.values("t")).containsExactly("A");
  }

  @ParameterizedTest
  @EnumSource(names = "TOO_FEW_REPLICAS", mode = EnumSource.Mode.EXCLUDE)
  void anyOtherShortOutageOnlyDelaysTheBatches(Outage outage) {
    outage.begin(broker, "t");
    var first = client.begin(TestClient.request("t", TestClient.batch("a")).setAcks((short) 1))
        .thenApply(response -> TestClient.error(response.getFirst()));
    broker.runLoop();
    assertThat(first).isNotDone();
    outage.end(broker, "t");
    assertThat(Stream.of(first, send("t", "b")).map(this::await)).containsOnly(NONE);
    assertThat(broker.values("t")).containsExactly("a", "b");
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "NO_LEADER", "FULL_DISK", "OUTDATED_ACLS"})
  void aLongOutageIsHeldOnceAndTheNextBatchAfterItIsAccepted(Outage outage) {
    outage.begin(broker, "t");
    Errors error = await(send("t", "a"));
    assertThat(error).isNotEqualTo(NONE);
    assertThat(send("t", "b")).isCompletedWithValue(error);
    outage.end(broker, "t");
    assertThat(send("t", "c")).isCompletedWithValue(NONE);
    assertThat(client.closing).isFalse();
    assertThat(client.retainedBytes).isZero();
  }
}
