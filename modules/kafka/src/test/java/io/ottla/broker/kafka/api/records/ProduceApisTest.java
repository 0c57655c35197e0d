package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestBroker.NOW;
import static io.ottla.broker.kafka.api.records.TestBroker.acl;
import static io.ottla.broker.kafka.api.records.TestClient.batch;
import static io.ottla.broker.kafka.api.records.TestClient.error;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.log.Batches;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.record.AppendLimits;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Header;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ProduceApisTest {
  private static final int SEGMENT_BYTES = 1 << 30;

  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);

  ProduceApisTest() {
    broker.create("t", 3);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private static ByteBuffer records(int count, Compression codec) {
    BatchBuilder builder = new BatchBuilder(100);
    for (int i = 0; i < count; i++) {
      builder.add(NOW - i, null, new byte[50], List.of());
    }
    return builder.build(codec);
  }

  private static ByteBuffer changed(ByteBuffer batch, Consumer<ByteBuffer> change) {
    change.accept(batch);
    return batch.putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
  }

  private ByteBuffer stored() {
    return broker.log("t").reader().verified(broker.log("t").reader().read(0, 1, Long.MAX_VALUE));
  }

  @Test
  void theResponseNamesTheTopicsInRequestOrderEvenIfTheirHashCodesCollide() {
    List<String> names = List.of("Aa", "t", "BB", "Aa");
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 2);
    names.forEach(name -> request.topicData().add(new ProduceRequestData.TopicProduceData().setName(name)));

    ProduceResponse response = client.await(client.send(request, 9, ProduceResponse.class));

    assertThat(response.data().responses().stream().map(topic -> topic.name())).containsExactlyElementsOf(names);
  }

  @ParameterizedTest
  @EnumSource(value = Compression.class, names = "UNKNOWN", mode = EnumSource.Mode.EXCLUDE)
  void aBatchIsStoredVerbatim(Compression codec) {
    ByteBuffer sent = records(10, codec);
    assertThat(error(client.produce("t", sent))).isEqualTo(Errors.NONE);
    assertThat(stored().position(BatchFormat.MAGIC)).isEqualTo(sent.position(BatchFormat.MAGIC));
  }

  @Test
  void aWrongLargestTimestampIsCorrected() {
    client.produce("t", changed(records(10, Compression.GZIP), batch -> batch.putLong(BatchFormat.MAX_TIMESTAMP, -1)));
    assertThat(BatchFormat.maxTimestamp(stored(), 0)).isEqualTo(NOW);
  }

  @Test
  void logAppendTimeIsReturnedForABatchAndForItsRetry() {
    broker.configure("t", SEGMENT_BYTES, new AppendLimits(1_000, new TimestampRules(true, 0, 0), false), null);
    ByteBuffer sent = Batches.produced(5, 1, 0, 0, "a");
    assertThat(List.of(client.produce("t", sent), client.produce("t", sent)))
        .extracting(PartitionProduceResponse::logAppendTimeMs).containsExactly(NOW, NOW);
  }

  @Test
  void pipelinedRequestsAndTheirPartitionsShareOneFlush() {
    int before = broker.flushes.get();
    client.begin(request("t", batch("a"), batch("b"), batch("c")));
    assertThat(client.produce(request("t", batch("d"), batch("e"), batch("f"))))
        .extracting(PartitionProduceResponse::baseOffset).containsExactly(1L, 1L, 1L);
    assertThat(broker.flushes.get() - before).isEqualTo(1);
  }

  @Test
  void aBatchIsAcknowledgedOnlyAfterEveryInSyncReplicaHasFlushedIt() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    CompletableFuture<PartitionProduceResponse> response = client.begin("two", batch("a"));
    broker.runLoop();
    await().until(() -> broker.log("two").durableOffset() == 1);
    broker.followerHas("two", 1, 0);
    assertThat(response).isNotDone();
    broker.followerHas("two", 1, 1);
    assertThat(error(response.join())).isEqualTo(Errors.NONE);
  }

  @Test
  void aLeaderChangeAfterTheAppendIsATimeoutAndBeforeItIsARejection() {
    broker.metadata.create("two", 1, 1, 2);
    broker.host("two");
    CompletableFuture<PartitionProduceResponse> response = client.begin("two", batch("a"));
    broker.runLoop();
    broker.change("two", List.of(1, 2), 2, 1);
    assertThat(error(response.join())).isEqualTo(Errors.REQUEST_TIMED_OUT);
    assertThat(response.join().baseOffset()).isEqualTo(-1);
    assertThat(error(client.produce("two", batch("b")))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(broker.values("two")).containsExactly("a");
  }

  @Test
  void noUnknownOutcomeBecomesACodeThatPromisesNotWritten() {
    assertThat(Stream.of(ErrorCode.values()).filter(code -> code.outcome() == Outcome.UNKNOWN)
        .map(code -> PartitionErrors.ofProduce(code, (short) 9))).isSubsetOf(Errors.REQUEST_TIMED_OUT,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND, Errors.UNKNOWN_SERVER_ERROR);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 9})
  void anInvalidBatchFailsOnlyItsOwnPartition(int version) {
    client.produceVersion = version;
    ByteBuffer corrupt = batch("a");
    corrupt.put(corrupt.limit() - 2, (byte) 'b');
    assertThat(client.produce(request("t", corrupt, batch("ok"), Batches.join(batch("a"), batch("b")), batch("none"))))
        .extracting(TestClient::error).containsExactly(Errors.CORRUPT_MESSAGE, Errors.NONE, Errors.INVALID_RECORD,
            Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(client.produce(request("t", ByteBuffer.allocate(0),
        changed(batch("a"), batch -> batch.putShort(BatchFormat.ATTRIBUTES, (short) BatchFormat.CONTROL_BIT)),
        changed(batch("a"), batch -> batch.putInt(BatchFormat.LAST_OFFSET_DELTA, 4))))).extracting(TestClient::error)
        .containsOnly(Errors.INVALID_RECORD);
    assertThat(error(client.produce("t", batch(NOW + 3_600_001, null, "late")))).isEqualTo(Errors.INVALID_TIMESTAMP);
    assertThat(error(client.produce("t", records(10, Compression.ZSTD))))
        .isEqualTo(version == 3 ? Errors.UNSUPPORTED_COMPRESSION_TYPE : Errors.NONE);
  }

  @Test
  void invalidRecordsAreReportedUpToALimit() {
    broker.configure("t", SEGMENT_BYTES, new AppendLimits(1 << 20, AppendLimits.DEFAULT.times(), true), null);
    PartitionProduceResponse response = client.produce("t", records(500, Compression.LZ4));
    assertThat(error(response)).isEqualTo(Errors.INVALID_RECORD);
    assertThat(response.recordErrors()).hasSize(BatchValidator.MAX_RECORD_ERRORS);
    assertThat(response.recordErrors().get(3).batchIndex()).isEqualTo(3);
    assertThat(response.recordErrors().get(3).batchIndexErrorMessage()).contains("needs a key");
  }

  @Test
  void aRecordWithTooManyHeadersIsRejected() {
    BatchBuilder builder = new BatchBuilder(100);
    builder.add(NOW, null, null, Collections.nCopies(BatchValidator.MAX_HEADERS, new Header("", null)));
    builder.add(NOW, null, null, Collections.nCopies(BatchValidator.MAX_HEADERS + 1, new Header("", null)));
    assertThat(client.produce("t", builder.build()).recordErrors()).extracting(one -> one.batchIndex())
        .containsExactly(1);
  }

  @Test
  void aRecordWithoutATimestampGetsTheLeadersTime() {
    BatchBuilder builder = new BatchBuilder(100);
    builder.leaderGivesTimes();
    builder.add(-1, null, new byte[100], List.of());
    builder.add(7, null, new byte[100], List.of());
    assertThat(client.produce("t", builder.build(Compression.SNAPPY)).logAppendTimeMs()).isEqualTo(-1);
    assertThat(RecordBatches.records(stored(), 0, 2)).extracting(one -> one.timestamp()).containsExactly(NOW, 7L);
  }

  @Test
  void theSizeLimitAppliesToTheStoredBatchButNotToARetry() {
    ByteBuffer sent = Batches.produced(NOW, 1, 0, 0, "x".repeat(500));
    client.produce("t", sent);
    broker.configure("t", SEGMENT_BYTES, new AppendLimits(400, 0), Compression.NONE);
    assertThat(client.produce("t", sent).baseOffset()).isZero();
    assertThat(error(client.produce("t", batch("x".repeat(500))))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    ByteBuffer expands = records(10, Compression.GZIP);
    assertThat(expands.remaining()).isLessThan(400);
    assertThat(error(client.produce("t", expands))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
  }

  @Test
  void aProducerIdThatWasNeverAllocatedIsRejected() {
    assertThat(client.produce("t", Batches.produced(NOW, TestBroker.ALLOCATED_IDS, 0, 0, "a")).errorMessage())
        .contains("not among the ids");
    assertThat(broker.values("t")).isEmpty();
  }

  @Test
  void aClientCannotWriteWithTheProducerIdOfABroker() {
    PartitionProduceResponse response = client.produce("t", Batches.produced(NOW, 4, 0, 0, "a"));
    assertThat(error(response)).isEqualTo(Errors.INVALID_RECORD);
    assertThat(response.errorMessage()).contains("reserved for brokers");
    assertThat(broker.values("t")).isEmpty();
  }

  @Test
  void writingNeedsAnAclAndNeverReachesAnInternalTopic() {
    broker.metadata.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID,
        broker.image().topic("t").orElseThrow().id().toString()));
    assertThat(error(client.produce("t", batch("a")))).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    assertThat(error(client.produce("missing", batch("a")))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    broker.acls(acl(Permission.ALLOW, AclOperation.READ, PatternType.LITERAL, Acl.ANY));
    assertThat(error(client.produce("missing", batch("a")))).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void invalidAcksAreRejected() {
    assertThat(client.produce(request("t", batch("a")).setAcks((short) 2))).extracting(TestClient::error)
        .containsExactly(Errors.INVALID_REQUIRED_ACKS);

    assertThat(broker.values("t")).isEmpty();
  }

  private InitProducerIdResponse initProducerId(int version) {
    return client.send(new InitProducerIdRequestData().setTransactionalId(null), version,
        InitProducerIdResponse.class).join();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void initProducerIdWaitsForAnIdAndThenFailsRetriably(int version) {
    broker.producerIds.addAll(List.of(OptionalLong.empty(), OptionalLong.of(43)));
    assertThat(initProducerId(version).data().producerId()).isEqualTo(43);
    assertThat(initProducerId(version).error()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
  }

  @Test
  void initProducerIdNeedsWriteAccessToSomeTopicName() {
    broker.producerIds.add(OptionalLong.of(43));
    Acl allow = acl(Permission.ALLOW, AclOperation.WRITE, PatternType.PREFIXED, "future-");
    broker.acls(allow, acl(Permission.DENY, AclOperation.WRITE, PatternType.PREFIXED, "fut"));
    assertThat(initProducerId(4).error()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
    broker.acls(allow, acl(Permission.DENY, AclOperation.WRITE, PatternType.LITERAL, "future-"));
    assertThat(initProducerId(4).error()).isEqualTo(Errors.NONE);
  }

  @Test
  void theErrorsOfManyPartitionsDoNotRepeatAnOverlongTopicName() {
    broker.acls();
    assertThat(client.produce(request("x".repeat(30_000), batch("a"), batch("b")))).allSatisfy(response -> {
      assertThat(error(response)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
      assertThat(response.errorMessage().length()).isLessThan(100);
    });
  }
}
