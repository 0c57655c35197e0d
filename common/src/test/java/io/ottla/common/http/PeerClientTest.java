package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import reactor.core.publisher.Flux;
import reactor.netty.resources.LoopResources;

/** The internal server and the client to it, over real sockets. */
class PeerClientTest {
  private static final Duration SECOND = Duration.ofSeconds(5);

  private final InternalServer server = InternalServer.start("127.0.0.1", 0);
  private final LoopResources loops = PeerClient.loops("test", 1);
  private final PeerClient client = new PeerClient("test", "127.0.0.1", server.port(), 2, loops, NodeFaults.OFF,
      NodeCredentials.NONE);

  @AfterEach
  void close() {
    client.close();
    loops.dispose();
    server.close();
  }

  @Test
  void carriesARecordThereAndAnAnswerBack() throws Exception {
    server.route("POST", "/x", (request, response) -> InternalExchange.reply(response,
        InternalExchange.json(request, 1000, DeleteTopicRequest.class)));
    PeerResponse answer = PeerClient.await(client.postJson("/x", new DeleteTopicRequest("orders"), SECOND));
    assertThat(answer.ok()).isTrue();
    assertThat(answer.json(DeleteTopicRequest.class).name()).isEqualTo("orders");
  }

  @Test
  void refusalsArriveWithTheirCode() throws Exception {
    server.route("GET", "/refuse", (request, response) -> {
      throw new OttlaException(ErrorCode.STALE_BROKER_EPOCH, "register again");
    });
    PeerResponse answer = PeerClient.await(client.get("/refuse", SECOND));
    assertThat(answer.status()).isEqualTo(409);
    assertThat(answer.error().code()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
  }

  @Test
  void malformedJsonIsRefusedNotAnswered500() throws Exception {
    server.route("POST", "/x", (request, response) -> InternalExchange.reply(response,
        InternalExchange.json(request, 1000, DeleteTopicRequest.class)));
    PeerResponse answer = PeerClient.await(client.post("/x", MediaType.APPLICATION_JSON,
        new byte[] {'{', '"'}, SECOND));
    assertThat(answer.error().code()).isEqualTo(ErrorCode.INVALID_REQUEST);
  }

  @Test
  void anUnknownPathOfAStartingPeerIsRetriable() throws Exception {
    assertThat(PeerClient.await(client.get("/nowhere", SECOND)).error().code())
        .isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE);
  }

  @Test
  void aRefusedConnectionWasCertainlyNotSent() throws IOException {
    int free;
    try (ServerSocket socket = new ServerSocket(0)) {
      free = socket.getLocalPort();
    }
    try (PeerClient dead = new PeerClient("test", "127.0.0.1", free, 1, loops, NodeFaults.OFF, NodeCredentials.NONE)) {
      assertThatThrownBy(() -> PeerClient.await(dead.get("/x", SECOND))).isInstanceOfSatisfying(PeerException.class,
          failure -> {
            assertThat(failure.mayHaveBeenSent()).isFalse();
            assertThat(failure.wasRefused()).isTrue();
          });
    }
  }

  @Test
  void anUnknownHostIsNotARefusal() {
    try (PeerClient lost = new PeerClient("test", "no-such-host.invalid", 1, 1, loops, NodeFaults.OFF,
        NodeCredentials.NONE)) {
      assertThatThrownBy(() -> PeerClient.await(lost.get("/x", SECOND))).isInstanceOfSatisfying(PeerException.class,
          failure -> {
            assertThat(failure.mayHaveBeenSent()).isFalse();
            assertThat(failure.wasRefused()).isFalse();
          });
    }
  }

  @Test
  void anAnswerThatDoesNotComeMayHaveBeenSent() {
    CountDownLatch release = new CountDownLatch(1);
    server.route("GET", "/slow", (request, response) -> {
      try {
        release.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    assertThatThrownBy(() -> PeerClient.await(client.get("/slow", Duration.ofMillis(200))))
        .isInstanceOfSatisfying(PeerException.class, failure -> assertThat(failure.mayHaveBeenSent()).isTrue());
    release.countDown();
  }

  @Test
  void aStopDoesNotWaitForARequestUnderWay() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    InternalServer stopping = InternalServer.start("127.0.0.1", 0);
    stopping.route("GET", "/slow", (request, response) -> {
      begun.countDown();
      awaitQuietly(release);
    });
    try (PeerClient caller = new PeerClient("test", "127.0.0.1", stopping.port(), 1, loops, NodeFaults.OFF,
        NodeCredentials.NONE)) {
      CompletableFuture<PeerResponse> answer = caller.get("/slow", SECOND);
      begun.await();
      assertTimeoutPreemptively(Duration.ofSeconds(20), stopping::close);
      assertThat(answer).isNotNull();
    } finally {
      release.countDown();
    }
  }

  @Test
  void aPeerThatDropsTheConnectionIsNotAskedTwice() throws Exception {
    try (ServerSocket dropping = new ServerSocket(0);
        PeerClient toDropping = new PeerClient("test", "127.0.0.1", dropping.getLocalPort(), 1, loops,
            NodeFaults.OFF, NodeCredentials.NONE)) {
      java.util.concurrent.atomic.AtomicInteger accepted = new java.util.concurrent.atomic.AtomicInteger();
      Thread.ofVirtual().start(() -> {
        try {
          while (true) {
            try (java.net.Socket socket = dropping.accept()) {
              accepted.incrementAndGet();
              int first = socket.getInputStream().read();
              assertThat(first).isPositive();
            }
          }
        } catch (IOException e) {
          // the test is over
        }
      });
      assertThatThrownBy(() -> PeerClient.await(toDropping.get("/x", SECOND))).isInstanceOfSatisfying(
          PeerException.class,
          failure -> assertThat(failure.mayHaveBeenSent()).isTrue());
      assertThat(accepted).hasValue(1);
    }
  }

  @Test
  void whoeverWaitedInVainForAConnectionHearsThatNothingWasSent() {
    CountDownLatch release = new CountDownLatch(1);
    server.route("GET", "/slow", (request, response) -> awaitQuietly(release));
    CompletableFuture<PeerResponse> first = client.get("/slow", SECOND);
    CompletableFuture<PeerResponse> second = client.get("/slow", SECOND);

    assertThatThrownBy(() -> PeerClient.await(client.get("/slow", Duration.ofMillis(300))))
        .isInstanceOfSatisfying(PeerException.class, failure -> assertThat(failure.mayHaveBeenSent()).isFalse());
    assertThatThrownBy(() -> PeerClient.await(client.get("/slow", SECOND)))
        .isInstanceOfSatisfying(PeerException.class, failure -> assertThat(failure.mayHaveBeenSent()).isFalse());
    release.countDown();
    assertThat(first.thenCombine(second, (a, b) -> a.ok() && b.ok()).join()).isTrue();
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aLargeResponseArrivesWhole() throws Exception {
    byte[] body = new byte[300_000];
    server.route("POST", "/large", (request, response) -> {
      response.setContentLength(body.length);
      response.getOutputStream().write(body);
    });
    assertThat(PeerClient.await(client.post("/large", MediaType.TEXT_PLAIN, new byte[1], SECOND)).body())
        .hasSameSizeAs(body);
  }

  /** With no time left to wait for the peer, a reader still gets everything that it does not have to wait for. */
  @Test
  void aBusyReaderOfALargeAnswerDoesNotCountAgainstThePeer() throws Exception {
    DefaultDataBufferFactory buffers = new DefaultDataBufferFactory();
    Flux<DataBuffer> answer = Flux.range(0, 100).map(_ -> buffers.wrap(new byte[1_000]));
    try (PeerStream stream = new PeerStream(200, new HttpHeaders(), answer, Duration.ZERO, Duration.ZERO)) {
      assertThat(stream.body().readNBytes(1_000)).hasSize(1_000);
      assertThat(stream.body().readAllBytes()).hasSize(99_000);
    }
  }

  @Test
  void aPeerThatStallsInTheMiddleOfAnAnswerIsGivenUp() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    server.route("GET", "/stalls", (request, response) -> {
      response.getOutputStream().write(new byte[100]);
      response.flushBuffer();
      awaitQuietly(release);
    });
    try (PeerStream stream = PeerClient
        .await(client.getStream("/stalls", SECOND, Duration.ofMillis(200), SECOND))) {
      assertThat(stream.body().readNBytes(100)).hasSize(100);
      assertThatThrownBy(() -> stream.body().read()).isInstanceOf(IOException.class);
    }
    release.countDown();
  }
}
