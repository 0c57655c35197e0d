package io.ottla.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls over real sockets. */
@Tag("tomcat")
class StreamTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int ECHO = 1;
  private static final int WAIT = 2;
  private static final int PUSH_BACK = 3;
  private static final int MAX_BYTES = 32 * 1024 * 1024;

  private final CountDownLatch released = new CountDownLatch(1);
  /** Room for all calls of a test at once: a slow machine answers none before the last has come. */
  private final MemoryBudget memory = new MemoryBudget(256L * 1024 * 1024);
  private final InternalServer server = InternalServer.start("127.0.0.1", 0);
  private final StreamLoop loop = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
  private final StreamClient client = loop.to(new Endpoint("INTERNAL", "127.0.0.1", server.port()));

  StreamTest() {
    serve(server, memory);
  }

  private void serve(InternalServer on, MemoryBudget within) {
    new StreamServer(within, loop)
        .route(ECHO, MemoryUse.FORWARDED_PRODUCE, MAX_BYTES, (call, body, held) -> call.respond(ByteBuffer.wrap(body)))
        .routeInLoop(PUSH_BACK, MemoryUse.REPLICATION, MAX_BYTES,
            (call, body, held) -> call.channel().push(call::respond, ByteBuffer.wrap(body)))
        .route(WAIT, MemoryUse.FORWARDED_READ, MAX_BYTES, (call, body, held) -> {
          released.await();
          call.respond(ByteBuffer.wrap(body));
        }).addTo(on);
  }

  @AfterEach
  void stop() {
    released.countDown();
    loop.close();
    server.close();
  }

  private CompletableFuture<PeerResponse> call(int kind, int bytes) {
    return client.call(kind, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(bytes));
  }

  private static PeerException failure(CompletableFuture<PeerResponse> call) throws InterruptedException {
    try {
      call.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      throw new AssertionError("answered");
    } catch (ExecutionException e) {
      return (PeerException) Objects.requireNonNull(e.getCause());
    } catch (java.util.concurrent.TimeoutException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aDedicatedConnectionIsReadByAnotherThreadAndClosedWithTheLoop() {
    Endpoint peer = new Endpoint("INTERNAL", "127.0.0.1", server.port());
    StreamClient dedicated = loop.dedicated(peer, 1);
    assertThat(dedicated).isSameAs(loop.dedicated(peer, 1)).isNotSameAs(loop.dedicated(peer, 2));
    CompletableFuture<String> reader = dedicated.call(WAIT, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1))
        .thenApply(_ -> Thread.currentThread().getName());
    released.countDown();
    assertThat(reader.join()).startsWith("ottla-stream-reader");

    loop.close();
    assertThat(dedicated.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)))
        .isCompletedExceptionally();
  }

  @Test
  void oneWayMessagesTravelInBothDirectionsWithoutResponses() throws InterruptedException {
    BlockingQueue<byte[]> pushes = new LinkedBlockingQueue<>();
    loop.receivePushes(pushes::add);
    for (StreamClient to : List.of(client, loop.dedicated(new Endpoint("INTERNAL", "127.0.0.1", server.port()), 1))) {
      to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)).join();
      CompletableFuture<PeerResponse> waiting = to.call(WAIT, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1));
      for (int bytes : List.of(1, 200_000, 0)) {
        to.sendOneWay(PUSH_BACK, ByteBuffer.allocate(bytes));
        assertThat(pushes.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).hasSize(bytes);
      }
      assertThat(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)).join().ok()).isTrue();
      assertThat(waiting).as("a response would have closed the connection").isNotDone();
    }
  }

  @Test
  void manyCallsLargeAndSmallShareAConnection() {
    CompletableFuture<PeerResponse> waiting = call(WAIT, 5);
    List<CompletableFuture<PeerResponse>> calls = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      calls.add(call(ECHO, i % 10 == 0 ? 200_000 + i : i));
    }
    for (int i = 0; i < calls.size(); i++) {
      assertThat(calls.get(i).join().body()).hasSize(i % 10 == 0 ? 200_000 + i : i);
    }
    assertThat(waiting).isNotDone();
    released.countDown();
    assertThat(waiting.join().body()).hasSize(5);
  }

  @Test
  void aConnectionIsOpenedAheadOfCallsAndOnlyOnce() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      peer.setSoTimeout((int) PATIENCE.toMillis());
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", peer.getLocalPort()));
      to.open();
      try (Socket accepted = peer.accept()) {
        accepted.setSoTimeout((int) PATIENCE.toMillis());
        BufferedReader in = new BufferedReader(
            new InputStreamReader(accepted.getInputStream(), StandardCharsets.ISO_8859_1));
        assertThat(in.lines().takeWhile(line -> !line.isEmpty())).contains("Upgrade: " + StreamServer.PROTOCOL);
        accepted.getOutputStream().write("HTTP/1.1 101 \r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        to.open();
        CompletableFuture<PeerResponse> call = to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1));
        assertThat(in.read()).as("the call's first byte").isNotNegative();
        assertThat(call).isNotDone();
      }
    }
  }

  @Test
  void aConnectionThatHasEndedIsOpenedAgain() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      peer.setSoTimeout((int) PATIENCE.toMillis());
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", peer.getLocalPort()));
      CompletableFuture<PeerResponse> call = to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1));
      peer.accept().close();
      assertThat(call).failsWithin(PATIENCE);

      to.open();
      try (Socket again = peer.accept()) {
        again.setSoTimeout((int) PATIENCE.toMillis());
        assertThat(again.getInputStream().read()).as("the request's first byte").isNotNegative();
      }
    }
  }

  @Test
  void whatCallsHoldIsCountedAndGivenBack() {
    try (InternalServer small = InternalServer.start("127.0.0.1", 0)) {
      serve(small, new MemoryBudget(32L * 1024 * 1024));
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", small.port()));
      List<CompletableFuture<PeerResponse>> calls = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        calls.add(to.call(WAIT, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(3_000_000)));
      }
      CompletableFuture.anyOf(calls.toArray(CompletableFuture[]::new)).join();
      released.countDown();
      List<PeerResponse> answers = calls.stream().map(CompletableFuture::join).toList();
      assertThat(answers).anyMatch(PeerResponse::ok).anyMatch(one -> !one.ok() && one.error().code() == ErrorCode.BUSY);
      assertThat(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)).join().ok()).isTrue();
    }
  }

  @Test
  void whatHalfACallHoldsIsGivenBackWhenItsConnectionEnds() throws Exception {
    int large = 5_000_000;
    try (InternalServer small = InternalServer.start("127.0.0.1", 0)) {
      serve(small, new MemoryBudget(8L * 1024 * 1024));
      StreamClient other = loop.to(new Endpoint("INTERNAL", "127.0.0.1", small.port()));
      try (Socket half = upgraded(small)) {
        ByteBuffer begin = ByteBuffer.allocate(FrameReader.HEADER_BYTES + 1);
        half.getOutputStream().write(begin.putInt(1).putInt(large).putLong(1).put((byte) ECHO).array());
        callUntil(false, other, large); // the server may not have read it yet
      }
      callUntil(true, other, large); // nor noticed the end
    }
  }

  /** A connection of a peer that talks by hand. */
  private static Socket upgraded(InternalServer to) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.port());
    socket.setSoTimeout((int) PATIENCE.toMillis());
    socket.getOutputStream()
        .write(("GET " + StreamServer.PATH + " HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: "
            + StreamServer.PROTOCOL + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append((char) socket.getInputStream().read());
    }
    assertThat(head.toString()).startsWith("HTTP/1.1 101 ").contains("\r\nStream-Headers: binary\r\n");
    return socket;
  }

  /** The container forgets a connection once it was told that there is room again. */
  @Test
  void theLoopWatchesOverAPeersConnectionAlsoAfterItWasFull() throws Exception {
    int large = 20_000_000;
    try (Socket peer = upgraded(server)) {
      ByteBuffer call = ByteBuffer.allocate(large + large / FrameReader.MAX_PART_BYTES * 20 + 20);
      for (int left = large; left > 0;) {
        int part = Math.min(left, FrameReader.MAX_PART_BYTES);
        call.putInt(part).putInt(large).putLong(1).put((byte) ECHO).put(new byte[part]);
        left -= part;
      }
      peer.getOutputStream().write(call.array(), 0, call.position());
      peer.getInputStream().skipNBytes(call.position());
      loop.close();
      assertThat(peer.getInputStream().readAllBytes()).as("the rest, up to the end").hasSizeLessThan(large);
    }
  }

  private static void callUntil(boolean served, StreamClient to, int bytes) {
    long begunNanos = System.nanoTime();
    while (to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(bytes)).join().ok() != served) {
      assertThat(System.nanoTime() - begunNanos).isLessThan(PATIENCE.toNanos());
    }
  }

  @Test
  void aCallAfterTheConnectionBrokeOpensAnother() throws Exception {
    int port = server.port();
    assertThat(call(ECHO, 1).join().ok()).isTrue();
    CompletableFuture<PeerResponse> unanswered = call(WAIT, 1);
    assertThat(call(ECHO, 1).join().ok()).isTrue();
    server.close();
    assertThat(failure(unanswered).mayHaveBeenSent()).isTrue();
    PeerException refused = failure(call(ECHO, 1));
    assertThat(refused.mayHaveBeenSent()).isFalse();
    assertThat(refused.wasRefused()).isTrue();
    try (InternalServer again = InternalServer.start("127.0.0.1", port)) {
      new StreamServer(memory, loop)
          .route(ECHO, MemoryUse.REPLICATION, MAX_BYTES, (call, body, held) -> call.respond(ByteBuffer.wrap(body)))
          .addTo(again);
      assertThat(call(ECHO, 1).join().ok()).isTrue();
    }
  }

  @Test
  void aStartingPeerWasSentNothingAndServesTheNextRequestOnceItHasItsRoutes() throws InterruptedException {
    try (InternalServer starting = InternalServer.start("127.0.0.1", 0)) {
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", starting.port()));
      PeerException failure = failure(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)));
      assertThat(failure.mayHaveBeenSent()).isFalse();
      assertThat(failure.wasRefused()).as("the process is alive").isFalse();
      assertThat(failure).hasRootCauseMessage("the peer did not upgrade to a stream: HTTP/1.1 404 ");

      serve(starting, memory);
      assertThat(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(2)).join().body()).hasSize(2);
    }
  }

  /** After a rejected upgrade, release 0.4.0 posts its requests for one second. It retries only after an empty 404. */
  @Test
  void aPostedRequestGetsAnEmpty404() throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<byte[]> response = http.send(
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/replica/v1/append"))
              .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[5_000_000])).build(),
          HttpResponse.BodyHandlers.ofByteArray());
      assertThat(response.statusCode()).isEqualTo(404);
      assertThat(response.body()).isEmpty();
    }
  }

  @Test
  void aPeerThatAcceptsAndIsSilentWasSentNothing() throws IOException, InterruptedException {
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      StreamClient half = loop.to(new Endpoint("INTERNAL", "127.0.0.1", silent.getLocalPort()));
      assertThat(failure(half.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1))).mayHaveBeenSent())
          .isFalse();
    }
  }

  @Test
  void aStoppedNodeCallsNobody() {
    loop.close();
    assertThatThrownBy(() -> call(ECHO, 1).get()).hasCauseInstanceOf(PeerException.class);
  }

  @Test
  void callsThatShareAWriteAreAnsweredIndependently() throws Exception {
    try (InternalServer other = InternalServer.start("127.0.0.1", 0)) {
      new StreamServer(memory, loop).routeInLoop(ECHO, MemoryUse.FORWARDED_PRODUCE, MAX_BYTES, (call, body, held) -> {
        if (body.length > 0) {
          call.respond(ByteBuffer.wrap(body));
        }
      }).addTo(other);
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", other.port()));
      to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)).get();
      List<CompletableFuture<PeerResponse>> calls = new ArrayList<>();
      FutureTask<Boolean> send = new FutureTask<>(() -> {
        for (int bytes = 0; bytes < 20; bytes++) {
          calls.add(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(bytes)));
        }
      }, true);
      if (!loop.eventLoop().offer(send)) {
        send.run(); // the loop backs off after a stall
      }
      send.get();
      assertThat(calls.getLast().get().body()).hasSize(19);
      assertThat(calls.getFirst()).isNotDone();
    }
  }

  /** The one thread reads the calls and their answers here. */
  @Test
  void aCallThatHangsInTheEventLoopKeepsNoLaterOneWaiting() throws Exception {
    Semaphore begun = new Semaphore(0);
    Semaphore disk = new Semaphore(0);
    try (InternalServer other = InternalServer.start("127.0.0.1", 0)) {
      new StreamServer(memory, loop).routeInLoop(ECHO, MemoryUse.FORWARDED_PRODUCE, MAX_BYTES, (call, body, held) -> {
        if (body.length == 0) {
          begun.release();
          disk.acquire();
        }
        call.respond(ByteBuffer.wrap(body));
      }).addTo(other);
      StreamClient to = loop.to(new Endpoint("INTERNAL", "127.0.0.1", other.port()));
      CompletableFuture<PeerResponse> hangs = to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(0));
      begun.acquire();
      assertThat(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1)).get().body()).hasSize(1);
      disk.release();
      assertThat(hangs.get().ok()).isTrue();
      assertThat(to.call(ECHO, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(2)).get().body()).hasSize(2);
    }
  }
}
