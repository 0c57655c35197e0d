package io.ottla.broker.kafka.api.records;

import static io.ottla.broker.kafka.api.records.TestClient.error;
import static io.ottla.broker.kafka.api.records.TestClient.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.lifecycle.Leases;
import io.ottla.broker.log.producer.ProducerBudget;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.TransactionState;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader opens a transaction in a partition only if the coordinator will end it there. */
@Timeout(120)
class TransactionalProduceTest {
  private static final Producer PRODUCER = new Producer(7, (short) 0);
  private static final Acl TOPICS = TestBroker.acl(Permission.ALLOW, AclOperation.ALL, PatternType.LITERAL, Acl.ANY);
  private static final Acl ID =
      new Acl(ResourceType.TRANSACTIONAL_ID, "tx", PatternType.LITERAL, "User:alice", Acl.ANY, AclOperation.WRITE,
          Permission.ALLOW);
  private static final Acl ADMINISTRATOR =
      new Acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, PatternType.LITERAL, "User:alice", Acl.ANY, AclOperation.ALTER,
          Permission.ALLOW);

  private final TestBroker broker = new TestBroker();
  private final TestClient client = new TestClient(broker);
  private final ScriptedTransactions coordinator = broker.transactions;

  @BeforeEach
  void start() {
    broker.create("t", 3);
    broker.acls(TOPICS, ID, ADMINISTRATOR);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private static ByteBuffer batch(long producerId, int sequence) {
    BatchBuilder builder = new BatchBuilder(64);
    builder.add(TestBroker.NOW, null, Integer.toString(sequence).getBytes(UTF_8), List.of());
    builder.producer(producerId, PRODUCER.epoch(), sequence);
    builder.transactional();
    return builder.build();
  }

  private CompletableFuture<List<PartitionProduceResponse>> send(ByteBuffer... batches) {
    var response = client.begin(request("t", batches).setTransactionalId("tx"));
    broker.runLoop();
    return response;
  }

  private CompletableFuture<Errors> send(int sequence) {
    return send(batch(PRODUCER.id(), sequence)).thenApply(results -> error(results.getFirst()));
  }

  private void verify(long serial) {
    coordinator.verifications.remove().response().complete(serial);
    broker.runLoop();
  }

  private void failVerification(ErrorCode code) {
    coordinator.verifications.remove().response().completeExceptionally(code.exception("scripted"));
    broker.runLoop();
  }

  private void open(int sequence, long serial) {
    CompletableFuture<Errors> response = send(sequence);
    verify(serial);
    assertThat(response.join()).isEqualTo(Errors.NONE);
  }

  private void writeMarker(long serial) {
    writeMarker(new TransactionMarker(PRODUCER.id(), PRODUCER.epoch(), 4, serial, true));
  }

  private void writeMarker(TransactionMarker marker) {
    DirectPartition partition = broker.partition(broker.id("t", 0)).direct();
    var written = partition.appendMarker(marker, null, 60_000);
    partition.flush();
    assertThat(written.join()).isInstanceOf(AppendOutcome.Ok.class);
  }

  private long openOffset() {
    var request = new DescribeProducersRequestData();
    request.topics().add(new DescribeProducersRequestData.TopicRequest().setName("t").setPartitionIndexes(List.of(0)));
    return client.send(request, 0, DescribeProducersResponse.class).join().data().topics().getFirst().partitions()
        .getFirst().activeProducers().getFirst().currentTxnStartOffset();
  }

  @Test
  void theCopyOfABatchDoesNotEnterALaterTransactionAfterItsProducerHasExpired() {
    client.hasLibraryName = true;
    open(0, 1);
    writeMarker(1);
    broker.partition(broker.id("t", 0)).replica().log().producers().expire(Long.MAX_VALUE);
    broker.ticks.addAndGet(ProducerBudget.DEFAULT_EXPIRY_MS);

    var copy = send(0);
    verify(2);

    assertThat(copy.join().exception()).isInstanceOf(RetriableException.class);
    assertThat(broker.values("t")).containsExactly("0");
  }

  @Test
  void aNewProducerOnAnOldConnectionNeedsOneRecentRetry() {
    client.hasLibraryName = true;
    client.ageMs = ProducerBudget.DEFAULT_EXPIRY_MS / 2;
    var first = send(0);
    verify(1);
    broker.ticks.addAndGet(ProducerBudget.DEFAULT_EXPIRY_MS);
    var delayedRetry = send(0);
    verify(1);
    assertThat(List.of(first.join(), delayedRetry.join())).doesNotContain(Errors.NONE);

    open(0, 1);
    writeMarker(1);
    broker.ticks.addAndGet(ProducerBudget.DEFAULT_EXPIRY_MS);
    open(1, 2); // the log knows the producer

    assertThat(broker.values("t")).containsExactly("0", "1");
  }

  @ParameterizedTest
  @CsvSource({"12, true", "7, false"})
  void aProducerWithKip890OrWithoutALibraryNameNeedsNoRetryOnAnOldConnection(int version, boolean hasLibraryName) {
    client.hasLibraryName = hasLibraryName;
    client.ageMs = ProducerBudget.DEFAULT_EXPIRY_MS;
    client.produceVersion = version;
    open(0, 1);
  }

  @Test
  void aRetryOfAClientThatMayReuseSequencesNeedsCurrentMetadata() {
    open(0, 1);
    assertThat(send(0).join()).isEqualTo(Errors.NONE);

    broker.reachesController = false;
    assertThat(send(0).join()).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(send(1).join()).isEqualTo(Errors.NONE);
    client.hasLibraryName = true;
    assertThat(send(0).join()).isEqualTo(Errors.NONE);
  }

  @Test
  void aHeldBatchIsAuthorizedAgain() {
    open(0, 1);
    broker.pause();
    broker.timer = (task, _) -> {
      Leases.grant(broker.session);
      task.run();
    };
    assertThat(send(1).join()).isEqualTo(Errors.NONE);
    broker.pause();
    var response = client.begin(request("t", batch(PRODUCER.id(), 2)).setTransactionalId("tx"));
    broker.acls(ID);
    assertThat(client.await(response)).map(TestClient::error).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(broker.values("t")).containsExactly("0", "1");
  }

  @Test
  void theTransactionalIdOfAHeldBatchIsAuthorizedAgain() {
    open(0, 1);
    broker.pause();
    broker.timer = (task, _) -> {
      broker.acls(TOPICS);
      Leases.grant(broker.session);
      task.run();
    };
    assertThat(send(1).join()).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    assertThat(broker.values("t")).containsExactly("0");
  }

  @Test
  void laterRequestsWaitForTheVerificationAndNeedNoneThemselves() {
    List<CompletableFuture<Errors>> responses = List.of(send(0), send(1), send(2));
    var plain = client.begin("t", TestClient.batch("plain"));
    assertThat(error(new TestClient(broker).produce("t", TestClient.batch("other")))).isEqualTo(Errors.NONE);
    assertThat(broker.values("t")).containsExactly("other");

    verify(1);

    assertThat(responses).map(CompletableFuture::join).containsOnly(Errors.NONE);
    assertThat(plain.join().baseOffset()).isEqualTo(4);
    assertThat(broker.values("t")).containsExactly("other", "0", "1", "2", "plain");
    assertThat(coordinator.verifications).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, false", "11, false", "12, true"})
  void oneVerificationCoversTheNewPartitionsOfARequest(int version, boolean adds) {
    client.produceVersion = version;
    open(0, 1);

    var response = send(batch(7, 1), batch(7, 0), batch(7, 0));

    assertThat(coordinator.verifications).map(ScriptedTransactions.Pending::call)
        .containsExactly(new TransactionVerifier.Join(
            "tx", PRODUCER, Participants.of(List.of(broker.id("t", 1), broker.id("t", 2)), List.of()), adds));
    failVerification(ErrorCode.INDETERMINATE);
    assertThat(response.join()).map(TestClient::error).containsExactly(Errors.NONE, Errors.NOT_ENOUGH_REPLICAS,
        Errors.NOT_ENOUGH_REPLICAS);
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      INVALID_TXN_STATE,           10, INVALID_TXN_STATE
      INVALID_TXN_STATE,           11, TRANSACTION_ABORTABLE
      PRODUCER_FENCED,             12, INVALID_PRODUCER_EPOCH
      INVALID_PRODUCER_ID_MAPPING, 12, INVALID_PRODUCER_ID_MAPPING
      CONCURRENT_TRANSACTIONS,     3,  NOT_ENOUGH_REPLICAS
      NOT_COORDINATOR,             9,  NOT_ENOUGH_REPLICAS
      INTERNAL,                    12, NOT_ENOUGH_REPLICAS
      """)
  void aBatchThatIsNotVerifiedIsNotWritten(ErrorCode failure, int version, Errors expected) {
    client.produceVersion = version;
    var response = send(batch(7, 0));
    failVerification(failure);

    assertThat(error(response.join().getFirst())).isEqualTo(expected);
    assertThat(response.join().getFirst().baseOffset()).isEqualTo(-1);
    assertThat(broker.log("t").logEndOffset()).isZero();
  }

  @Test
  void aSuccessorDoesNotOvertakeABatchWhoseVerificationFailed() {
    List<CompletableFuture<Errors>> responses = List.of(send(0), send(1));
    failVerification(ErrorCode.NOT_COORDINATOR);
    verify(1);
    assertThat(responses).map(CompletableFuture::join).doesNotContain(Errors.NONE);

    open(0, 1);
    assertThat(send(1).join()).isEqualTo(Errors.NONE);
    assertThat(broker.values("t")).containsExactly("0", "1");
  }

  @Test
  void aBatchIsRejectedIfItsTransactionEndsDuringTheVerification() {
    CompletableFuture<Errors> late = send(0);
    writeMarker(1);
    verify(1);

    assertThat(late.join()).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(openOffset()).isEqualTo(-1);
    open(0, 2);
    assertThat(openOffset()).isEqualTo(1);
  }

  /** Kafka Streams recovers from this error, and stops after TRANSACTION_ABORTABLE. */
  @Test
  void aBatchIsFencedIfItsTransactionTimesOutDuringTheVerification() {
    CompletableFuture<Errors> late = send(0);
    writeMarker(new TransactionMarker(PRODUCER.id(), (short) (PRODUCER.epoch() + 1), 4, 1, false));
    verify(1);

    assertThat(late.join()).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    assertThat(openOffset()).isEqualTo(-1);
  }

  /** A former leader has the original batch until it truncates its log. Kafka Streams stops after a final error. */
  @ParameterizedTest
  @CsvSource({"9", "11", "12"})
  void aBatchIsRetriedIfATruncationRemovesItsOpenTransactionWhileItWaits(int version) {
    client.hasLibraryName = true;
    client.produceVersion = version;
    broker.metadata.create("replicated", 1, 1, 2);
    broker.host("replicated");
    var original = client.begin(request("replicated", batch(7, 0)).setTransactionalId("tx"));
    broker.runLoop();
    verify(1);
    broker.change("replicated", List.of(1, 2), 2, 1);
    assertThat(original.join()).map(TestClient::error).containsExactly(Errors.REQUEST_TIMED_OUT);

    var both = request("replicated", batch(7, 0)).setTransactionalId("tx");
    both.topicData().add(request("t", batch(7, 0)).topicData().iterator().next().duplicate());
    var waiting = client.begin(both);
    broker.runLoop();
    broker.log("replicated").truncation().truncateTo(0);
    broker.change("replicated", List.of(1), 1, 1);
    verify(1);

    assertThat(error(waiting.join().getFirst())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(broker.log("replicated").logEndOffset()).isZero();
    var retry = client.begin(request("replicated", batch(7, 0)).setTransactionalId("tx"));
    broker.runLoop();
    verify(1);
    assertThat(retry.join()).map(TestClient::error).containsExactly(Errors.NONE);
    assertThat(broker.values("replicated")).containsExactly("0");
  }

  @Test
  void aRetryAfterTheMarkerIsRejectedWithoutOpeningATransaction() {
    open(0, 1);
    writeMarker(1);

    assertThat(send(0).join()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(broker.log("t").logEndOffset()).isEqualTo(2);
    assertThat(openOffset()).isEqualTo(-1);
  }

  @Test
  void aRetryAfterMoreThanFiveLaterBatchesSucceedsOnlyInItsOwnTransaction() {
    open(0, 1);
    for (int sequence = 1; sequence < 8; sequence++) {
      assertThat(send(sequence).join()).isEqualTo(Errors.NONE);
    }
    assertThat(send(1).join()).isEqualTo(Errors.NONE);
    writeMarker(1);
    open(8, 2);

    assertThat(send(1).join()).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(broker.log("t").logEndOffset()).isEqualTo(10);
  }

  @Test
  void theVerificationOfOneProducerDoesNotAdmitAnother() {
    var response = send(batch(7, 0), batch(9, 0));
    verify(1);

    assertThat(response.join()).map(TestClient::error).containsExactly(Errors.NONE, Errors.INVALID_PRODUCER_ID_MAPPING);
  }

  @Test
  void aTransactionalBatchNeedsAnAuthorizedIdAlsoInAnOpenTransaction() {
    open(0, 1);
    assertThat(error(client.produce("t", batch(7, 1)))).isEqualTo(Errors.INVALID_RECORD);
    broker.aclsOutdated = true;
    assertThat(send(1).join()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    broker.aclsOutdated = false;
    broker.acls(TOPICS);
    assertThat(send(1).join()).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    broker.acls(ID);
    assertThat(send(batch(7, 1), batch(7, 0)).join()).map(TestClient::error)
        .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED);

    assertThat(broker.values("t")).containsExactly("0");
    assertThat(coordinator.verifications).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, -1, 1", "1, -1, 0", "0, 0, 0", "1, 0, -1"})
  void listOffsetsEndsAtTheLastStableOffsetForReadCommitted(byte isolation, long timestamp, long expected) {
    open(0, 1);
    var request = new ListOffsetsRequestData().setReplicaId(-1).setIsolationLevel(isolation).setTopics(List.of(
        new ListOffsetsTopic().setName("t")
            .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestamp)))));

    assertThat(client.send(request, 7, ListOffsetsResponse.class).join().topics().getFirst().partitions().getFirst()
        .offset()).isEqualTo(expected);
  }

  // ---- an operator's abort

  private Errors abort(int epoch, boolean commit) {
    var request = new WriteTxnMarkersRequestData().setMarkers(List.of(new WritableTxnMarker().setProducerId(7)
        .setProducerEpoch((short) epoch).setTransactionResult(commit)
        .setTopics(List.of(new WritableTxnMarkerTopic().setName("t").setPartitionIndexes(List.of(0))))));
    return client.send(request, 1, WriteTxnMarkersResponse.class).join().errorCounts().keySet().iterator().next();
  }

  @Test
  void onlyAnAdministratorAbortsAHangingTransactionAndNobodyCommitsIt() {
    open(0, 1);
    assertThat(abort(0, true)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(abort(1, false)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    broker.acls(TOPICS, ID);
    assertThat(abort(0, false)).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
    broker.acls(TOPICS, ADMINISTRATOR);
    coordinator.failure = ErrorCode.LEADER_NOT_AVAILABLE;
    assertThat(abort(0, false)).isEqualTo(Errors.LEADER_NOT_AVAILABLE);
    assertThat(openOffset()).isZero();

    coordinator.failure = null;
    assertThat(abort(0, false)).isEqualTo(Errors.NONE);
    assertThat(openOffset()).isEqualTo(-1);
    assertThat(broker.log("t").reader().abortedTransactions(0, 2)).hasSize(1);
    assertThat(abort(0, false)).isEqualTo(Errors.INVALID_TXN_STATE);
  }

  @ParameterizedTest
  @CsvSource({"ONGOING, NONE, true", "PREPARE_ABORT, NONE, false", "PREPARE_COMMIT, INVALID_TXN_STATE, false"})
  void onlyTheCoordinatorEndsATransactionThatItKnows(TransactionState state, Errors expected, boolean aborts) {
    open(0, 1);
    coordinator.known.add(new TransactionDescription("tx", PRODUCER, state, 60_000, TestBroker.NOW,
        Participants.of(List.of(broker.id("t", 0)), List.of())));

    assertThat(abort(0, false)).isEqualTo(expected);

    assertThat(coordinator.calls.contains(new TransactionCall.Abort("tx"))).isEqualTo(aborts);
    assertThat(openOffset()).isZero();
  }

  @Test
  void anAbortDoesNotHitTheProducersNextTransaction() {
    open(0, 1);
    coordinator.onListed = () -> {
      writeMarker(1);
      open(1, 2);
    };

    assertThat(abort(0, false)).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(openOffset()).isEqualTo(2);
  }
}
