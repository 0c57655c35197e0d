package io.ottla.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which call an answer belongs to, and what is certain when there is none. */
class PendingCallsTest {
  private final SendQueue queue = new SendQueue(1 << 20);
  private final List<byte[]> pushes = new ArrayList<>();
  private final PendingCalls calls = new PendingCalls("peer", queue, 0, pushes::add);

  private static CompletableFuture<PeerResponse> call(PendingCalls on, long nowMs, long timeoutMs, int length) {
    return Objects.requireNonNull(
        on.call(1, nowMs, timeoutMs, HeldMemory.unlimited(), ByteBuffer.allocate(length)));
  }

  private static void answer(PendingCalls to, long id, int value) throws IOException {
    SendQueue back = new SendQueue(1_000);
    back.offer(new Message(PendingCalls.DONE, id, () -> {}, ByteBuffer.wrap(new byte[] {(byte) value})));
    ByteBuffer bytes = ByteBuffer.allocate(100);
    back.take(bytes);
    new FrameReader(to).read(bytes.flip());
  }

  private void send() {
    queue.take(ByteBuffer.allocate(1_000));
  }

  private static boolean maySent(CompletableFuture<PeerResponse> call) {
    assertThat(call).isCompletedExceptionally();
    return ((PeerException) call.exceptionNow()).mayHaveBeenSent();
  }

  /** Receives one frame of a response of ten frames every 60 ms, for a request with a timeout of 100 ms. */
  private CompletableFuture<PeerResponse> receiveSlowly(int kind, int frames) throws IOException {
    CompletableFuture<PeerResponse> call =
        Objects.requireNonNull(calls.call(kind, 0, 100, HeldMemory.unlimited(), ByteBuffer.allocate(1)));
    send();
    Message response = new Message(PendingCalls.DONE, 1, () -> {}, ByteBuffer.allocate(10));
    FrameReader reader = new FrameReader(calls);
    for (int frame = 1; frame <= frames; frame++) {
      ByteBuffer bytes = ByteBuffer.allocate(FrameReader.HEADER_BYTES + 1);
      response.writeFrame(bytes);
      calls.expire(60L * frame);
      calls.heard(60L * frame);
      reader.read(bytes.flip());
    }
    return call;
  }

  @Test
  void aFetchOutlastsItsTimeoutWhileItsResponseArrives() throws IOException {
    assertThat(receiveSlowly(ReplicaCalls.FETCH, 10)).isCompleted();
  }

  @Test
  void aFetchWaitsWhileAnAbandonedResponseOccupiesTheLink() {
    call(calls, 0, 100, 1).cancel(false);
    CompletableFuture<PeerResponse> fetch = Objects
        .requireNonNull(calls.call(ReplicaCalls.FETCH, 0, 100, HeldMemory.unlimited(), ByteBuffer.allocate(1)));
    call(calls, 0, 100, 1).cancel(false);
    calls.heard(90);
    calls.progress(1);
    calls.expire(180);
    assertThat(fetch).isNotDone();

    calls.heard(180);
    calls.progress(3); // later requests must not keep a lost fetch waiting forever
    calls.expire(190);
    assertThat(fetch).isCompletedExceptionally();
  }

  @Test
  void aForwardedReadKeepsItsDeadline() throws IOException {
    assertThat(receiveSlowly(ReplicaCalls.READ, 10)).isCompletedExceptionally();
  }

  @Test
  void silenceWithinAFetchResponseFailsTheFetchAndRetiresTheConnection() throws IOException {
    CompletableFuture<PeerResponse> call = receiveSlowly(ReplicaCalls.FETCH, 5);
    calls.expire(399);
    assertThat(call).isNotDone();
    calls.expire(400);
    assertThat(maySent(call)).isTrue();
    assertThat(calls.isDrained()).isTrue();
  }

  @Test
  void answersFindTheirCallsInAnyOrder() throws IOException {
    CompletableFuture<PeerResponse> first = call(calls, 0, 100, 1);
    CompletableFuture<PeerResponse> second = call(calls, 0, 100, 1);
    answer(calls, 2, 22);
    answer(calls, 1, 11);
    assertThat(first.join().body()).containsExactly(11);
    assertThat(second.join().body()).containsExactly(22);
  }

  @Test
  void anAnswerThatComesAfterItsCallWasGivenUpIsForNoOther() throws IOException {
    CompletableFuture<PeerResponse> late = call(calls, 0, 100, 1);
    CompletableFuture<PeerResponse> cancelled = call(calls, 0, 1_000, 1);
    send();
    calls.heard(50);
    calls.expire(100);
    cancelled.cancel(false);
    CompletableFuture<PeerResponse> next = call(calls, 100, 1_000, 1);
    answer(calls, 1, 11);
    answer(calls, 2, 22);
    assertThat(maySent(late)).isTrue();
    assertThat(next).isNotDone();
    answer(calls, 3, 33);
    assertThat(next.join().body()).containsExactly(33);
  }

  @Test
  void anAnswerToACallThatWasNeverMadeEndsTheConnection() {
    call(calls, 0, 100, 1);
    assertThatThrownBy(() -> answer(calls, 2, 1)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> answer(calls, 0, 1)).isInstanceOf(IOException.class);
  }

  @Test
  void whatWasNeverWholeOnTheConnectionWasCertainlyNotServed() {
    CompletableFuture<PeerResponse> sent = call(calls, 0, 100, 1);
    send();
    CompletableFuture<PeerResponse> cut = call(calls, 0, 100, 50_000);
    send();
    CompletableFuture<PeerResponse> waiting = call(calls, 0, 100, 1);
    calls.close(new IOException("reset"));
    assertThat(maySent(sent)).isTrue();
    assertThat(maySent(cut)).isFalse();
    assertThat(maySent(waiting)).isFalse();
    assertThat(calls.call(1, 0, 100, HeldMemory.unlimited())).isNull();
  }

  @Test
  void aCallWhoseTimeIsUpBeforeItWasSentNeverIs() {
    CompletableFuture<PeerResponse> waiting = call(calls, 0, 100, 1);
    calls.expire(99);
    assertThat(waiting).isNotDone();
    calls.expire(100);
    assertThat(maySent(waiting)).isFalse();
    ByteBuffer out = ByteBuffer.allocate(100);
    queue.take(out);
    assertThat(out.position()).isZero();
  }

  @Test
  void aConnectionThatIsSilentTakesNoMoreCallsAndKeepsThoseItHas() throws IOException {
    CompletableFuture<PeerResponse> silent = call(calls, 10, 100, 1);
    CompletableFuture<PeerResponse> patient = call(calls, 10, 1_000, 1);
    send();
    calls.expire(110);
    assertThat(maySent(silent)).isTrue();
    assertThat(calls.call(1, 110, 100, HeldMemory.unlimited())).isNull();
    assertThat(calls.isDrained()).isFalse();
    answer(calls, 2, 22);
    assertThat(patient.join().body()).containsExactly(22);
    assertThat(calls.isDrained()).isTrue();
  }

  @Test
  void anAnswerForWhichThereIsNoMemoryIsLetPass() throws IOException {
    HeldMemory none = new MemoryBudget(0).open(MemoryUse.READ);
    CompletableFuture<PeerResponse> call = Objects.requireNonNull(calls.call(1, 0, 100, none, ByteBuffer.allocate(1)));
    answer(calls, 1, 1);
    assertThat(maySent(call)).isTrue();
  }

  @Test
  void aFullQueueRefusesCallsOfWhichNothingWasSent() {
    PendingCalls narrow = new PendingCalls("peer", new SendQueue(10), 0, _ -> {});
    CompletableFuture<PeerResponse> first = call(narrow, 0, 100, 8);
    CompletableFuture<PeerResponse> second = call(narrow, 0, 100, 8);
    assertThat(first).isNotDone();
    assertThat(maySent(second)).isFalse();
  }

  @Test
  void aRetiredConnectionTakesNoMoreCallsAndEndsWithItsLast() throws IOException {
    CompletableFuture<PeerResponse> last = call(calls, 0, 100, 1);
    calls.retire();
    assertThat(calls.call(1, 0, 100, HeldMemory.unlimited(), ByteBuffer.allocate(1))).isNull();
    assertThat(calls.isDrained()).isFalse();
    answer(calls, 1, 11);
    assertThat(last.join().body()).containsExactly(11);
    assertThat(calls.isDrained()).isTrue();
  }

  @Test
  void aPushCompletesNoCallAndKeepsAFetchWaiting() throws IOException {
    CompletableFuture<PeerResponse> fetch = Objects
        .requireNonNull(calls.call(ReplicaCalls.FETCH, 0, 100, HeldMemory.unlimited(), ByteBuffer.allocate(1)));
    Message push = new Message(PendingCalls.PUSH, -1, () -> {}, ByteBuffer.allocate(3));
    FrameReader reader = new FrameReader(calls);
    for (int frame = 1; frame <= 3; frame++) {
      ByteBuffer bytes = ByteBuffer.allocate(FrameReader.HEADER_BYTES + 1);
      push.writeFrame(bytes);
      calls.expire(60L * frame);
      calls.heard(60L * frame);
      reader.read(bytes.flip());
    }
    assertThat(pushes).containsExactly(new byte[3]);
    assertThat(fetch).isNotDone();
  }

  @Test
  void aPushWithTheIdOfARequestIsInvalid() {
    call(calls, 0, 100, 1);
    assertThatThrownBy(() -> calls.begin(PendingCalls.PUSH, 1, 0)).isInstanceOf(IOException.class);
  }
}
