package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestBroker.NOW;
import static io.ottla.broker.kafka.api.records.TestBroker.acl;
import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.MAX_TIMESTAMP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ottla.broker.log.Batches;
import io.ottla.broker.security.AuditLines;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class LogApisTest {
  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);

  LogApisTest() {
    broker.create("t", 1);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void write(String topic, long... timestamps) {
    BatchBuilder builder = new BatchBuilder(100);
    LongStream.of(timestamps).forEach(time -> builder.add(time, null, new byte[1], List.of()));
    client.produce(TestClient.request(topic, builder.build()).setAcks((short) 1));
  }

  private ListOffsetsPartitionResponse list(String topic, long timestamp, int version) {
    return client.send(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(new ListOffsetsTopic()
        .setName(topic).setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp))))), version,
        ListOffsetsResponse.class).join().topics().getFirst().partitions().getFirst();
  }

  private static ListOffsetsPartitionResponse found(long offset, long timestamp, int leaderEpoch) {
    return new ListOffsetsPartitionResponse().setOffset(offset).setTimestamp(timestamp).setLeaderEpoch(leaderEpoch);
  }

  private EpochEndOffset endOf(int epoch, int currentEpoch, int version) {
    OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
    request.topics().add(new OffsetForLeaderTopic().setTopic("t").setPartitions(
        List.of(new OffsetForLeaderPartition().setLeaderEpoch(epoch).setCurrentLeaderEpoch(currentEpoch))));
    return client.send(request, version, OffsetsForLeaderEpochResponse.class).join().data().topics().iterator().next()
        .partitions().getFirst();
  }

  private DeleteRecordsPartitionResult delete(String topic, long offset, int version) {
    return client.send(new DeleteRecordsRequestData().setTopics(List.of(new DeleteRecordsTopic().setName(topic)
        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(offset))))), version, DeleteRecordsResponse.class)
        .join().data().topics().iterator().next().partitions().iterator().next();
  }

  private PartitionResponse producers() {
    DescribeProducersRequestData request = new DescribeProducersRequestData();
    request.topics().add(new TopicRequest().setName("t").setPartitionIndexes(List.of(0)));
    return client.send(request, 0, DescribeProducersResponse.class).join().data().topics().getFirst().partitions()
        .getFirst();
  }

  @Test
  void aDeletionDoesNotWaitForTheOtherPartitionsOfItsRequest() {
    broker.create("u", 1);
    write("t", NOW);
    write("u", NOW);
    DeleteRecordsRequestData request = new DeleteRecordsRequestData();
    List.of("t", "u").forEach(topic -> request.topics().add(
        new DeleteRecordsTopic().setName(topic).setPartitions(List.of(new DeleteRecordsPartition().setOffset(1)))));
    CompletableFuture<Boolean> secondFlushes = new CompletableFuture<>();
    broker.disk.duringNextForce(() -> secondFlushes.complete(true));

    CompletableFuture<DeleteRecordsResponse> response = new CompletableFuture<>();
    broker.partition(broker.id("t", 0)).replica().changeLog(_ -> { // holds the lock of the first partition
      Thread.startVirtualThread(() -> response.complete(client.send(request, 2, DeleteRecordsResponse.class).join()));
      assertThat(secondFlushes).succeedsWithin(Duration.ofSeconds(20));
      return false;
    });

    assertThat(response.join().data().topics()).hasSize(2)
        .allSatisfy(topic -> assertThat(topic.partitions().find(0).lowWatermark()).isEqualTo(1));
  }

  @Test
  void listOffsetsFindsTheRecordInsideABatchAndItsLeaderEpoch() {
    assertThat(list("t", MAX_TIMESTAMP, 7)).isEqualTo(found(-1, -1, -1));
    write("t", 10, 50, 20);
    broker.change("t", List.of(1), 1, 1);
    write("t", 30, 60, 60);
    assertThat(list("t", EARLIEST_TIMESTAMP, 7)).isEqualTo(found(0, -1, 0));
    assertThat(list("t", LATEST_TIMESTAMP, 7)).isEqualTo(found(6, -1, 1));
    assertThat(list("t", MAX_TIMESTAMP, 7)).isEqualTo(found(4, 60, 1));
    assertThat(list("t", 15, 7)).isEqualTo(found(1, 50, 0));
    assertThat(list("t", 15, 1)).isEqualTo(found(1, 50, -1));
    assertThat(list("t", 61, 7)).isEqualTo(found(-1, -1, -1));
    assertThat(list("t", MAX_TIMESTAMP, 6).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
  }

  @Test
  void theLargestTimestampIgnoresDeletedAndUncommittedRecords() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    write("two", 900, 0, 41, 40, 41);
    write("two", 500);
    broker.followerHas("two", 5, 5);
    assertThat(list("two", MAX_TIMESTAMP, 7)).isEqualTo(found(0, 900, 0));
    delete("two", 1, 2);
    assertThat(list("two", MAX_TIMESTAMP, 7)).isEqualTo(found(2, 41, 0));
  }

  @Test
  void aNewLeaderDoesNotReturnAHighWatermarkThatMayBeOutdated() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    write("two", 10);
    broker.change("two", List.of(1, 2), 1, 1);
    assertThat(list("two", LATEST_TIMESTAMP, 5).errorCode()).isEqualTo(Errors.OFFSET_NOT_AVAILABLE.code());
    assertThat(list("two", 10, 4).errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
    assertThat(list("two", EARLIEST_TIMESTAMP, 5).offset()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4})
  void anEpochEndsWhereTheNextEpochWithRecordsStarts(int version) {
    write("t", 1, 2);
    broker.change("t", List.of(1), 1, 1);
    broker.change("t", List.of(1), 1, 1);
    write("t", 3);
    assertThat(IntStream.rangeClosed(-1, 3).mapToObj(epoch -> endOf(epoch, 2, version)))
        .extracting(EpochEndOffset::leaderEpoch, EpochEndOffset::endOffset)
        .containsExactly(tuple(-1, -1L), tuple(0, 2L), tuple(0, 2L), tuple(2, 3L), tuple(-1, -1L));
    assertThat(endOf(0, 1, version).errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void deleteRecordsMovesTheLogStartAndIsAudited(int version) {
    write("t", 1, 2, 3);
    try (AuditLines audit = new AuditLines()) {
      assertThat(delete("t", 1, version).lowWatermark()).isEqualTo(1);
      assertThat(delete("t", 4, version).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
      assertThat(audit.of("changed")).singleElement().asString().contains("t-0 before offset 1");
    }
    assertThat(delete("t", -1, version).lowWatermark()).isEqualTo(3);
    broker.metadata.add(new MetadataRecord.ConfigRecord(ConfigResource.topic("t"), "cleanup.policy", "compact"));
    assertThat(delete("t", 3, version).errorCode()).isEqualTo(Errors.POLICY_VIOLATION.code());
  }

  private CompletableFuture<Long> deleteFromTwoReplicas() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    write("two", 1, 2, 3);
    broker.followerHas("two", 3, 3);
    return broker.partition(broker.id("two", 0)).deleteRecords(2, 600_000);
  }

  @Test
  void aDeletionSucceedsOnlyAfterTheFollowersHaveMovedTheirLogStart() {
    CompletableFuture<Long> deleted = deleteFromTwoReplicas();
    broker.followerHas("two", 1, 3, 3);
    assertThat(deleted).isNotDone();
    assertThat(delete("two", 2, 2)).as("a retry waits too").isEqualTo(
        new DeleteRecordsPartitionResult().setLowWatermark(-1).setErrorCode(Errors.REQUEST_TIMED_OUT.code()));
    broker.followerHas("two", 2, 3, 3);
    assertThat(deleted).isCompletedWithValue(2L);
    assertThat(delete("two", 2, 2).lowWatermark()).isEqualTo(2);
    assertThat(delete("two", 9, 2).errorCode()).isEqualTo(Errors.OFFSET_OUT_OF_RANGE.code());
    assertThat(broker.purgatory.waiting()).isZero();
  }

  @Test
  void aDeletionDoesNotWaitForAFollowerThatHasLeftTheIsr() {
    CompletableFuture<Long> deleted = deleteFromTwoReplicas();
    broker.change("two", List.of(1), null, 1);
    assertThat(deleted).isCompletedWithValue(2L);
  }

  @Test
  void aDeletionHasAnUnknownOutcomeAfterALeaderChange() {
    CompletableFuture<Long> deleted = deleteFromTwoReplicas();
    broker.change("two", List.of(1, 2), 2, 1);
    assertThat(deleted.exceptionNow()).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INDETERMINATE));
  }

  @Test
  void allRecordsAreLocalAndNoneIsTiered() {
    write("t", 1, 2, 3);
    delete("t", 1, 2);
    assertThat(list("t", ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8)).isEqualTo(found(1, -1, 0));
    assertThat(list("t", ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9)).isEqualTo(found(-1, -1, -1));
    assertThat(list("t", ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11)).isEqualTo(found(-1, -1, -1));
    assertThat(list("t", ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 7).errorCode())
        .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
  }

  @Test
  void describeProducersReturnsTheLastSequenceOfEachProducer() {
    client.produce("t", Batches.produced(NOW, 5, 2, 0, "a", "b"));
    client.produce("t", batch("not idempotent"));
    assertThat(producers().activeProducers())
        .extracting(one -> one.producerId(), one -> one.producerEpoch(), one -> one.lastSequence())
        .containsExactly(tuple(5L, 2, 1));
  }

  @Test
  void eachApiRequiresKafkasOperation() {
    Supplier<List<Short>> errors = () -> List.of(list("t", 0, 7).errorCode(), endOf(0, -1, 4).errorCode(),
        producers().errorCode(), delete("t", 0, 2).errorCode());
    short denied = Errors.TOPIC_AUTHORIZATION_FAILED.code();
    short none = Errors.NONE.code();
    broker.acls();
    assertThat(errors.get()).containsOnly(denied);
    broker.acls(acl(Permission.ALLOW, AclOperation.DESCRIBE, PatternType.LITERAL, "t"));
    assertThat(errors.get()).containsExactly(none, none, denied, denied);
    broker.acls(acl(Permission.ALLOW, AclOperation.READ, PatternType.LITERAL, "t"));
    assertThat(errors.get()).containsExactly(none, none, none, denied);
    broker.acls(acl(Permission.ALLOW, AclOperation.DELETE, PatternType.LITERAL, "t"));
    assertThat(errors.get()).containsExactly(none, none, denied, none);
  }

  @Test
  void deleteRecordsReturnsOneResultForARepeatedPartition() {
    DeleteRecordsRequestData request = new DeleteRecordsRequestData()
        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic().setName("missing")
            .setPartitions(Collections.nCopies(3, new DeleteRecordsRequestData.DeleteRecordsPartition()))));
    assertThat(client.send(request, 2, DeleteRecordsResponse.class).join().data().topics().find("missing").partitions())
        .hasSize(1);
  }
}
