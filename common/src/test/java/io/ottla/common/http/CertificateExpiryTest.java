package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.pem.PemContent;
import reactor.netty.resources.LoopResources;

/** Only the nodes' clocks pass the expiry, so the JDK accepts every handshake, as it does when it resumes a session. */
class CertificateExpiryTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Instant VALID = Instant.parse("2030-01-01T00:00:00Z");
  private static final Instant EXPIRED = Instant.parse("2048-01-01T00:00:00Z");

  @TempDir
  private Path directory;
  private KeyPair key;

  @BeforeEach
  void createKey() throws GeneralSecurityException {
    key = KeyPairGenerator.getInstance("EC").generateKeyPair();
  }

  /**
   * Each certificate is written as {@code subject:issuer:year of expiry}, followed by {@code :forged} if it has and is
   * signed with another key. The trust store has {@code root}.
   */
  @ParameterizedTest
  @CsvSource({"leaf:root:2031, 2031", "root:root:2031, 2031", "leaf:ca:2031 ca:root:2035, 2031",
      "leaf:ca:2035 ca:root:2031, 2031", "leaf:a:2035 b:root:2031 other:root:2040 a:b:2035, 2031",
      "leaf:ca:2035 ca:root:2040:forged ca:root:2031, 2031", "leaf:ca:2035 ca:root:2021 ca:root:2040, 2035",
      "leaf:ca:2035 ca:old:2021 ca:root:2033, 2033", "leaf:ca:2035 ca:root:2031 ca:other:2040, 2031",
      "leaf:root:2035 root:old:2021 other:root:2021, 2035",
      "leaf:a:2035 a:b:2033 b:a:2034, 2033"})
  void aChainExpiresWithTheFirstCertificateOnItsPathToTheTrustStore(String sent, int year) throws Exception {
    List<X509Certificate> chain = new ArrayList<>();
    for (String one : sent.split(" ", -1)) {
      String[] parts = one.split(":", -1);
      KeyPair used = parts.length > 3 ? KeyPairGenerator.getInstance("EC").generateKeyPair() : key;
      chain.addAll(PemContent.of(DatedCertificates.certificate(used, parts[0], parts[1], 2020,
          Integer.parseInt(parts[2]))).getCertificates());
    }
    ChainExpiry expiry =
        new ChainExpiry(Map.of(new X500Principal("CN=root"),
            List.of(new TlsNodes(directory, key).certificate("root", "root", 2049))));
    assertThat(Instant.ofEpochMilli(expiry.of(chain)))
        .isEqualTo(Instant.parse(year + "-01-01T00:00:00Z"));
  }

  @Tag("tomcat")
  @Tag("security")
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNodeStopsExchangingRequestsWithAPeerWhoseCertificateHasExpired(boolean serverNotices) throws Exception {
    AtomicReference<Instant> now = new AtomicReference<>(VALID);
    LoopResources loops = PeerClient.loops("test", 1);
    try (NodeCredentials callee = node(serverNotices ? now::get : () -> VALID);
        NodeCredentials caller = node(serverNotices ? () -> VALID : now::get);
        InternalServer server = InternalServer.start("127.0.0.1", 0, callee);
        StreamLoop serving = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
        StreamLoop calling = new StreamLoop(NodeFaults.OFF, caller);
        PeerClient client = new PeerClient("test", "localhost", server.port(), 1, loops, NodeFaults.OFF, caller)) {
      server.route("GET", "/x", (_, out) -> InternalExchange.reply(out, ""));
      new StreamServer(MemoryBudget.unlimited(), serving)
          .route(1, MemoryUse.REPLICATION, 1, (call, _, _) -> call.respond()).addTo(server);
      Supplier<CompletableFuture<PeerResponse>> stream = () -> calling
          .to(new Endpoint(Endpoint.INTERNAL, "localhost", server.port()))
          .call(1, PATIENCE, HeldMemory.unlimited(), ByteBuffer.allocate(1));
      assertThat(outcome(client.get("/x", PATIENCE))).isEqualTo("200");
      assertThat(outcome(stream.get())).isEqualTo("200");

      now.set(EXPIRED);
      assertThat(outcome(client.get("/x", PATIENCE))).as("on the open connection").isEqualTo("refused");
      assertThat(outcome(client.get("/x", PATIENCE))).as("on a new connection").isEqualTo("refused");
      long deadline = System.nanoTime() + PATIENCE.toNanos();
      while (!outcome(stream.get()).equals("refused")) {
        assertThat(deadline - System.nanoTime()).as("the open stream is closed").isPositive();
      }
      assertThat(server.refused(NodeAuthFailure.CERTIFICATE) > 0).isEqualTo(serverNotices);

      now.set(VALID);
      assertThat(outcome(client.get("/x", PATIENCE))).as("the pool has recovered").isEqualTo("200");
      assertThat(outcome(stream.get())).isEqualTo("200");
    } finally {
      loops.dispose();
    }
  }

  private static String outcome(CompletableFuture<PeerResponse> call) throws InterruptedException {
    try {
      return Integer.toString(PeerClient.await(call).status());
    } catch (PeerException e) {
      return e.mayHaveBeenSent() ? "unknown" : "refused";
    }
  }

  private NodeCredentials node(Supplier<Instant> clock) throws Exception {
    return new TlsNodes(directory, key).node(clock);
  }
}
