package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.common.fault.NodeFaults;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.netty.resources.LoopResources;

/** A relay delays each new connection, as a peer that is short of CPU time delays its TLS handshakes. */
@Tag("security")
class SlowHandshakeTest {
  private static final Duration DELAY = Duration.ofSeconds(4);

  /** A controller closes its pool if requests that may have been sent time out, which would abort the handshake. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSessionStartsAlthoughItsHandshakeOutlastsEveryRequest(boolean faultsEnabled, @TempDir Path directory)
      throws Exception {
    TlsNodes nodes = new TlsNodes(directory, KeyPairGenerator.getInstance("EC").generateKeyPair());
    LoopResources loops = PeerClient.loops("test", 1);
    try (NodeCredentials callee = nodes.node(Instant::now);
        NodeCredentials caller = nodes.node(Instant::now);
        InternalServer server = InternalServer.start("127.0.0.1", 0, callee);
        ServerSocket relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        PeerClient client =
            new PeerClient("test", "localhost", relay.getLocalPort(), 8, loops, NodeFaults.of(faultsEnabled), caller)) {
      server.route("GET", "/x", (_, out) -> InternalExchange.reply(out, ""));
      inBackground(() -> relayNext(relay, server.port()));

      assertThatThrownBy(() -> PeerClient.await(client.get("/x", Duration.ofMillis(500))))
          .isInstanceOfSatisfying(PeerException.class, timeout -> assertThat(timeout.mayHaveBeenSent()).isFalse());
      int status = 0;
      for (int attempt = 0; attempt < 60 && status != 200; attempt++) {
        status = client.get("/x", Duration.ofMillis(500)).thenApply(PeerResponse::status).exceptionally(_ -> 0).get();
      }

      assertThat(status).isEqualTo(200);
    } finally {
      loops.dispose();
    }
  }

  /** A controller keeps such a pool. New handshakes would make the next requests time out too. */
  @Test
  void aLateResponseShowsThatTheConnectionIsLive(@TempDir Path directory) throws Exception {
    TlsNodes nodes = new TlsNodes(directory, KeyPairGenerator.getInstance("EC").generateKeyPair());
    LoopResources loops = PeerClient.loops("test", 1);
    try (NodeCredentials callee = nodes.node(Instant::now);
        NodeCredentials caller = nodes.node(Instant::now);
        InternalServer server = InternalServer.start("127.0.0.1", 0, callee);
        PeerClient client = new PeerClient("test", "localhost", server.port(), 1, loops, NodeFaults.OFF, caller)) {
      CompletableFuture<String> body = new CompletableFuture<>();
      server.route("GET", "/x", (_, out) -> InternalExchange.reply(out, body.join()));

      assertThatThrownBy(() -> PeerClient.await(client.get("/x", DELAY))).hasMessageContaining("did not respond");
      assertThat(client.hasLiveTlsConnection()).isFalse();
      body.complete("late");
      await().atMost(DELAY).until(client::hasLiveTlsConnection);
    } finally {
      loops.dispose();
    }
  }

  private static long relayNext(ServerSocket relay, int port) throws IOException, InterruptedException {
    try (Socket from = relay.accept()) {
      inBackground(() -> relayNext(relay, port));
      Thread.sleep(DELAY);
      try (Socket to = new Socket(InetAddress.getLoopbackAddress(), port)) {
        inBackground(() -> to.getInputStream().transferTo(from.getOutputStream()));
        return from.getInputStream().transferTo(to.getOutputStream());
      }
    }
  }

  /** Ignores the exception with which the task ends when its socket is closed. */
  private static void inBackground(Callable<Long> task) {
    Thread.startVirtualThread(new FutureTask<>(task));
  }
}
