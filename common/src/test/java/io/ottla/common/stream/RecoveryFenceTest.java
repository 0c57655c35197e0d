package io.ottla.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.broker.RecoveryEpochHeader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.netty.resources.LoopResources;

/** Two nodes with recovery epochs, over real sockets. */
@Tag("tomcat")
class RecoveryFenceTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int KIND = 1;

  private final InternalServer server = InternalServer.start("127.0.0.1", 0);
  private final StreamLoop serving = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
  private final StreamLoop calling = new StreamLoop(NodeFaults.OFF, NodeCredentials.NONE);
  private final AtomicInteger served = new AtomicInteger();
  private final List<String> superseded = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    calling.close();
    serving.close();
    server.close();
  }

  private void register(StreamLoop broker, String name, long epoch) {
    broker.fence().belongTo("c", epoch, null);
    broker.fence().pin(newer -> superseded.add(name + " by " + newer));
  }

  @ParameterizedTest
  @CsvSource({"7,7,", "0,7,caller by 7", "7,0,server by 7"})
  void brokersExchangeRequestsOnlyInTheSameEpoch(long callerEpoch, long serverEpoch, String stopped) {
    register(calling, "caller", callerEpoch);
    register(serving, "server", serverEpoch);
    new StreamServer(MemoryBudget.unlimited(), serving).route(KIND, MemoryUse.REPLICATION, 10, (call, _, _) -> {
      served.incrementAndGet();
      call.respond(ByteBuffer.allocate(1));
    }).addTo(server);

    CompletableFuture<PeerResponse> response =
        calling.to(new Endpoint("INTERNAL", "127.0.0.1", server.port())).call(KIND, PATIENCE, HeldMemory.unlimited(),
            ByteBuffer.allocate(1));
    if (callerEpoch == serverEpoch) {
      assertThat(response.join().ok()).isTrue();
      assertThat(superseded).isEmpty();
    } else {
      assertThatThrownBy(() -> PeerClient.await(response)).isInstanceOfSatisfying(PeerException.class,
          failure -> assertThat(failure.mayHaveBeenSent()).isFalse());
      assertThat(served).hasValue(0);
      assertThat(superseded).containsExactly(stopped);
    }
  }

  @Test
  void anOldVoterThatIgnoresTheHeaderCountsAsUnreachable() {
    register(calling, "caller", 7);
    server.route("GET", "/metadata", (_, response) -> InternalExchange.reply(response, List.of()));
    LoopResources loops = PeerClient.loops("test", 1);
    try (PeerClient client = new PeerClient("test", "127.0.0.1", server.port(), 2, loops, NodeFaults.OFF,
        NodeCredentials.NONE).fencedBy(calling.fence())) {
      assertThatThrownBy(() -> PeerClient.await(client.get("/metadata", PATIENCE))).isInstanceOf(PeerException.class)
          .hasMessageContaining("another recovery epoch");
      assertThatThrownBy(() -> PeerClient.await(client.getStream("/metadata", PATIENCE, PATIENCE, PATIENCE)))
          .isInstanceOf(PeerException.class).hasMessageContaining("another recovery epoch");
    } finally {
      loops.dispose();
    }
  }

  @Test
  void aStartingBrokerAdoptsAHigherEpochOfItsOwnClusterOnly() {
    RecoveryFence fence = calling.fence();
    fence.belongTo("c", 0, null);
    assertThat(fence.admits(RecoveryEpochHeader.format("other", 9), null, "peer")).isTrue();
    List<String> headers = new ArrayList<>();
    fence.addHeaders((name, _) -> headers.add(name));
    assertThat(headers).isEmpty();
    assertThat(fence.admits(RecoveryEpochHeader.format("c", 7), null, "peer")).isTrue();
    assertThat(fence.admits(null, null, "peer")).isFalse();
    assertThat(fence.pin(_ -> {})).isEqualTo(7);
  }

  @Test
  void aBrokerKeepsTheFirstOfTwoRecoveriesWithTheSameEpoch() {
    RecoveryFence fence = calling.fence();
    String epoch = RecoveryEpochHeader.format("c", 7);
    fence.belongTo("c", 0, null);
    assertThat(fence.admits(epoch, new UUID(0, 1).toString(), "first")).isTrue();
    assertThat(fence.admits(epoch, new UUID(0, 2).toString(), "second")).isFalse();
    assertThat(fence.admits(epoch, null, "release 0.3")).isTrue();
    assertThat(fence.id()).isEqualTo(new UUID(0, 1));
  }
}
