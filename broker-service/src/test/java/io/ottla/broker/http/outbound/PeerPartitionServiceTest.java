package io.ottla.broker.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.AssignedTimestamp;
import io.ottla.broker.partition.GuardOptions;
import io.ottla.broker.partition.GuardedOutcome;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PartitionService;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadManyResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;
import io.ottla.common.wire.replica.GuardedMessages;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Forwarded calls against peers that are slow, gone, or talk nonsense. */
class PeerPartitionServiceTest {
  private static final TopicIdPartition PARTITION = new TopicIdPartition(new UUID(1, 2), 3);
  private static final List<Caller> ALICE = List.of(new Caller("User:alice", Set.of("Group:staff"), "10.0.0.1"));

  private final StreamPeer peer = new StreamPeer();
  private final PartitionService service = new PeerPartitionService(peer.streams.to(peer.endpoint()), 101,
      "cluster-1", ALICE);

  @AfterEach
  void stop() {
    peer.close();
  }

  private AppendOutcome append(long timeoutMs) {
    return service.append(PARTITION, ByteBuffer.wrap(new byte[] {1, 2, 3}), -1, timeoutMs).join();
  }

  private static StreamServer.Handler answering(ForwardAppendResponse.Item... items) {
    return (call, body, memory) -> call
        .respond(ByteBuffer.wrap(WireJson.write(new ForwardAppendResponse(List.of(items)))));
  }

  private static ErrorCode code(AppendOutcome outcome) {
    return ((AppendOutcome.Failed) outcome).code();
  }

  @Test
  void theBatchTravelsVerbatimAndTheAnswerComesBack() {
    peer.serve(ReplicaCalls.APPEND, (call, body, memory) -> {
      var frame = BinaryHeaders.appendRequest(body);
      assertThat(frame.header()).isEqualTo(new ForwardAppendRequest("cluster-1", 101, -1,
          20_000, List.of(new ForwardAppendRequest.Item(PARTITION.topicId(), PARTITION.partition(), 3)), ALICE));
      assertThat(frame.batches()).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      answering(new ForwardAppendResponse.Item(null, null, 42, 7, null, false, null)).handle(call, body, memory);
    });
    assertThat(append(20_000)).isEqualTo(new AppendOutcome.Ok(42, 7, -1));
  }

  @Test
  void recordsAreDeletedAtThePeer() {
    peer.serve(ReplicaCalls.DELETE_RECORDS, (call, body, memory) -> {
      DeleteRecordsRequest asked = WireJson.read(body, DeleteRecordsRequest.class);
      if (asked.offset() > 9) {
        call.reject(ErrorCode.OFFSET_OUT_OF_RANGE, "no");
        return;
      }
      assertThat(asked)
          .isEqualTo(new DeleteRecordsRequest("cluster-1", PARTITION.topicId(), PARTITION.partition(), 7, ALICE));
      call.respond(ByteBuffer.wrap(WireJson.write(new DeleteRecordsResponse(9))));
    });
    assertThat(service.deleteRecords(PARTITION, 7)).isEqualTo(9);
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> service.deleteRecords(PARTITION, 10))
        .matches(refusal -> refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE);
    peer.stop();
    assertThatExceptionOfType(OttlaException.class).isThrownBy(() -> service.deleteRecords(PARTITION, 7))
        .matches(refusal -> refusal.code().retriable());
  }

  @Test
  void aRefusalOfOneItemKeepsItsCode() {
    peer.serve(ReplicaCalls.APPEND,
        answering(new ForwardAppendResponse.Item(ErrorCode.NOT_LEADER, "moved", -1, 3, null, false, null)));
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.NOT_LEADER);
  }

  @Test
  void aRefusalOfTheCallKeepsItsCode() {
    peer.serve(ReplicaCalls.APPEND,
        (call, body, memory) -> call.reject(ErrorCode.INVALID_CLUSTER_ID, "other cluster"));
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.INVALID_CLUSTER_ID);
  }

  @Test
  void aPeerThatIsGoneOrStillStartingCertainlyWroteNothing() {
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
    peer.stop();
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
  }

  @Test
  void aPeerThatDiesBeforeItAnswersLeavesAnUnknownOutcomeAndTheCallIsNotRepeated() {
    AtomicInteger served = new AtomicInteger();
    peer.serve(ReplicaCalls.APPEND, (call, body, memory) -> {
      served.incrementAndGet();
      peer.stop();
    });
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(served).hasValue(1);
  }

  @Test
  void anAnswerThatComesTooLateIsUnknown() {
    peer.serve(ReplicaCalls.APPEND, (call, body, memory) -> {});
    assertThat(code(append(100))).isEqualTo(ErrorCode.INDETERMINATE);
  }

  @Test
  void anAnswerThatIsNotOneIsUnknown() {
    AtomicInteger served = new AtomicInteger();
    peer.serve(ReplicaCalls.APPEND, (call, body, memory) -> call.respond(ByteBuffer
        .wrap((served.getAndIncrement() == 0 ? "<html>" : "{\"items\":[]}").getBytes(StandardCharsets.UTF_8))));
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.INDETERMINATE);
    assertThat(code(append(20_000))).isEqualTo(ErrorCode.INDETERMINATE);
  }

  private void serveRead(int announced) {
    peer.serve(ReplicaCalls.READ, (call, body, memory) -> call.respond(
        ByteBuffer.wrap(BinaryFrame.head(new ForwardReadResponse(5, 9, 1, 7, announced, null))),
        ByteBuffer.wrap(new byte[] {8, 9})));
  }

  @Test
  void aReadBringsTheBytesThePeerSent() {
    serveRead(2);
    ReadOutcome outcome = service
        .read(PARTITION, OffsetSpec.earliest(), Isolation.READ_COMMITTED, 100, 1, 0, HeldMemory.unlimited()).join();
    assertThat(outcome).isInstanceOfSatisfying(ReadOutcome.Ok.class, ok -> {
      assertThat(ok.startOffset()).isEqualTo(5);
      assertThat(ok.highWatermark()).isEqualTo(9);
      assertThat(ok.batches()).isEqualTo(ByteBuffer.wrap(new byte[] {8, 9}));
    });
  }

  @Test
  void aReadCutShortIsNotBelieved() {
    serveRead(200);
    assertThat(service
        .read(PARTITION, new OffsetSpec.At(5), Isolation.READ_COMMITTED, 100, 1, 0, HeldMemory.unlimited()).join())
        .isInstanceOfSatisfying(ReadOutcome.Failed.class,
            failed -> assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  private List<ReadOutcome> readMany() {
    return service.readMany(PARTITION.topicId(),
        List.of(new ReadPosition(3, new OffsetSpec.At(5)), new ReadPosition(4, OffsetSpec.earliest())),
        Isolation.READ_COMMITTED, 100,
        HeldMemory.unlimited()).join();
  }

  @Test
  void oneCallReadsManyPartitions() {
    peer.serve(ReplicaCalls.READ, (call, body, memory) -> {
      ForwardReadRequest.Many many = WireJson.read(body, ForwardReadRequest.class).many();
      assertThat(many).isEqualTo(new ForwardReadRequest.Many(List.of(new ForwardReadRequest.Position(3, 5),
          new ForwardReadRequest.Position(4, ForwardReadRequest.EARLIEST)), 100, 0));
      assertThat(WireJson.read(body, ForwardReadRequest.class).clients()).isEqualTo(ALICE);
      call.respond(ByteBuffer.wrap(BinaryFrame.head(new ForwardReadManyResponse(List.of(
          new ForwardReadManyResponse.Part(ErrorCode.OFFSET_TRIMMED, "gone", -1, -1, -1, -1, 0, null),
          new ForwardReadManyResponse.Part(null, null, 1, 9, 1, 7, 2, null))))), ByteBuffer.wrap(new byte[] {8, 9}));
    });
    assertThat(readMany()).containsExactly(new ReadOutcome.Failed(ErrorCode.OFFSET_TRIMMED, "gone"),
        new ReadOutcome.Ok(1, ByteBuffer.wrap(new byte[] {8, 9}), 9, 1, 7));
  }

  @Test
  void theIsolationLevelAndTheLastStableOffsetAreSentOnlyIfTheyDifferFromTheDefaults() {
    peer.serve(ReplicaCalls.READ, (call, body, memory) -> {
      boolean uncommitted = WireJson.read(body, ForwardReadRequest.class).uncommitted();
      assertThat(WireJson.mapper().readTree(body).has("uncommitted")).isEqualTo(uncommitted);
      call.respond(ByteBuffer.wrap(BinaryFrame.head(new ForwardReadResponse(5, 9, 1, 7, 0, uncommitted ? 6L : null))));
    });
    assertThat(Stream.of(Isolation.READ_COMMITTED, Isolation.READ_UNCOMMITTED)
        .map(level -> service.read(PARTITION, OffsetSpec.earliest(), level, 100, 1, 0, HeldMemory.unlimited()).join()))
        .containsExactly(new ReadOutcome.Ok(5, ByteBuffer.allocate(0), 9, 9, 1, 7),
            new ReadOutcome.Ok(5, ByteBuffer.allocate(0), 9, 6, 1, 7));
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_AUTHORIZED", "BUSY", "NOT_LEADER", "INVALID_CLUSTER_ID", "INTERNAL"})
  void aRejectedReadOfManyPartitionsFailsEachOfThemWithoutFurtherRequests(ErrorCode code) {
    AtomicInteger served = new AtomicInteger();
    peer.serve(ReplicaCalls.READ, (call, body, memory) -> {
      served.incrementAndGet();
      call.reject(code, "no");
    });
    assertThat(readMany()).hasSize(2).containsOnly(new ReadOutcome.Failed(code, "no"));
    assertThat(served).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"parts\":", "{\"parts\":[{\"recordsLength\":200}]}"})
  void aMalformedResponseFailsEachPartition(String header) {
    byte[] json = header.getBytes(StandardCharsets.UTF_8);
    peer.serve(ReplicaCalls.READ,
        (call, _, _) -> call.respond(ByteBuffer.allocate(Integer.BYTES).putInt(0, json.length), ByteBuffer.wrap(json)));
    assertThat(readMany()).hasSize(2).containsOnly(
        new ReadOutcome.Failed(ErrorCode.LEADER_NOT_AVAILABLE, "The leader's response cannot be parsed."));
  }

  @Test
  void aRejectedWaitEndsSoThatTheCallerReadsAgain() {
    peer.serve(ReplicaCalls.READ, (call, _, _) -> call.reject(ErrorCode.BUSY, "no"));
    assertThat(service.awaitRecords(PARTITION.topicId(), List.of(new ReadPosition(4, new OffsetSpec.At(9))),
        Isolation.READ_COMMITTED, 600_000)).succeedsWithin(Duration.ofSeconds(30));
  }

  @Test
  void aPeerThatIsGoneFailsEachPartition() {
    peer.stop();
    assertThat(readMany()).hasSize(2).allSatisfy(outcome -> assertThat(outcome)
        .isInstanceOfSatisfying(ReadOutcome.Failed.class,
            failed -> assertThat(failed.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE)));
  }

  @Test
  void aGuardedAppendCarriesItsOptionsAndClientsAndReturnsTheEarlierRuns() {
    peer.serve(ReplicaCalls.GUARDED_APPEND, (call, body, memory) -> {
      var request = GuardedMessages.request(body);
      assertThat(request.header()).isEqualTo(
          new GuardedMessages.Request("cluster-1", PARTITION.topicId(), 3, 20_000, false, 57, true, 6, ALICE, null));
      assertThat(request.batches()).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      call.respond(GuardedMessages.write(new GuardedMessages.Response(GuardedMessages.Response.KNOWN, 0,
          List.of(new GuardedMessages.Run(1, 2, 57, 4, 9L, true)))));
    });
    assertThat(service
        .appendGuarded(PARTITION, ByteBuffer.wrap(new byte[] {1, 2, 3}), new GuardOptions(57, true, 6), 20_000).join())
        .isEqualTo(
            new GuardedOutcome.Known(List.of(new GuardedOutcome.Run(1, 2, 57, 4, new AssignedTimestamp(9, true)))));
  }

  @Test
  void theWindowOfALeaderArrivesWithAnOrdinaryAppendResponse() {
    var written =
        new ForwardAppendResponse(List.of(new ForwardAppendResponse.Item(null, null, 42, 7, null, false, null)));
    peer.serve(ReplicaCalls.GUARDED_APPEND, (call, _, _) -> call
        .respond(GuardedMessages.write(new GuardedMessages.WithWindow(61_000, BinaryHeaders.write(written)))));
    assertThat(service.appendGuarded(PARTITION, ByteBuffer.allocate(3), new GuardOptions(57, false, 6), 20_000).join())
        .isEqualTo(new GuardedOutcome.WithWindow(new GuardedOutcome.Plain(new AppendOutcome.Ok(42, 7, -1)), 61_000));
  }

  @Test
  void aPeerThatDoesNotKnowGuardedAppendsNeverServesThemAsOrdinaryAppends() {
    peer.serve(ReplicaCalls.APPEND, answering(new ForwardAppendResponse.Item(null, null, 42, 7, null, false, null)));
    GuardedOutcome outcome =
        service.appendGuarded(PARTITION, ByteBuffer.allocate(3), new GuardOptions(57, false, 6), 20_000).join();
    assertThat(((GuardedOutcome.Plain) outcome).outcome()).isInstanceOf(AppendOutcome.Failed.class);
  }
}
