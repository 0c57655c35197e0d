package io.ottla.broker.http.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.runtime.LeaderFetchCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Fetches from leaders that answer, refuse, are silent or talk nonsense. */
class PeerFetchCallsTest {
  private static final FetchRequest REQUEST = new FetchRequest("c", 101, 1, 1, 500, 1, 1_000, List.of());

  private final StreamPeer leader = new StreamPeer();

  @AfterEach
  void stop() {
    leader.close();
  }

  private CompletableFuture<LeaderFetchCalls.Reply> fetch(long timeoutMs, StreamServer.Handler handler) {
    leader.serve(ReplicaCalls.FETCH, handler);
    return new PeerFetchCalls(leader.streams).fetch(leader.endpoint(), REQUEST, Duration.ofMillis(timeoutMs));
  }

  private static void assertFails(CompletableFuture<LeaderFetchCalls.Reply> call) {
    assertThatThrownBy(() -> call.get(20, TimeUnit.SECONDS)).isInstanceOf(ExecutionException.class);
  }

  @Test
  void recordsComeBackVerbatimBehindTheHeader() throws Exception {
    FetchResponse header = new FetchResponse(
        List.of(new FetchResponse.Partition(new UUID(1, 1), 0, null, 5, 7, 0, null, 3)), true);
    LeaderFetchCalls.Reply reply = fetch(10_000, (call, body, memory) -> {
      assertThat(WireJson.read(body, FetchRequest.class)).isEqualTo(REQUEST);
      call.respond(ByteBuffer.wrap(BinaryFrame.head(header)), ByteBuffer.wrap(new byte[] {1}),
          ByteBuffer.wrap(new byte[] {2, 3}));
    }).get(10, TimeUnit.SECONDS);
    assertThat(reply.header()).isEqualTo(header);
    assertThat(reply.batches()).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2, 3}));
  }

  @Test
  void aLeaderThatNeverAnswersIsGivenUp() {
    assertFails(fetch(300, (call, body, memory) -> {}));
  }

  @Test
  void aFrameWhoseHeaderRunsPastItsEndIsNoAnswer() {
    assertFails(fetch(20_000, (call, body, memory) -> call.respond(ByteBuffer.wrap(new byte[] {0x7F, 0, 0, 0, '{'}))));
  }

  @Test
  void aRefusalIsAFailure() {
    assertFails(fetch(20_000, (call, body, memory) -> call.reject(ErrorCode.INVALID_CLUSTER_ID, "other cluster")));
  }

  @Test
  void givingUpACallEndsIt() {
    CompletableFuture<LeaderFetchCalls.Reply> call = fetch(60_000, (served, body, memory) -> {});
    call.cancel(false);
    assertThat(call).isCancelled();
  }
}
