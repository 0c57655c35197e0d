package io.ottla.broker.http.outbound;

import io.ottla.broker.gateway.AppliedEverywhere;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.replica.AppliedResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import reactor.netty.resources.LoopResources;

/** Asks other brokers how far they have applied the metadata, over connections that no bulk delays. Any thread. */
public final class HttpAppliedCalls implements AppliedEverywhere.Peers, AutoCloseable {
  private static final int CONNECTIONS_PER_PEER = 16;

  private final LoopResources loops = PeerClient.loops("applied", 1);
  private final Map<Endpoint, PeerClient> clients = new ConcurrentHashMap<>();
  private final NodeFaults faults;
  private final NodeCredentials credentials;

  /**
   * @param faults what is done to calls in tests
   * @param credentials of this node
   */
  public HttpAppliedCalls(NodeFaults faults, NodeCredentials credentials) {
    this.credentials = credentials;
    this.faults = faults;
  }

  @Override
  public CompletableFuture<Boolean> haveApplied(Endpoint at, long index, long maxWaitMs) {
    return clients
        .computeIfAbsent(at, to -> new PeerClient("applied", to.host(), to.port(), CONNECTIONS_PER_PEER, loops, faults,
            credentials))
        .get(AppliedResponse.PATH + "?index=" + index + "&maxWaitMs=" + maxWaitMs, Duration.ofMillis(2 * maxWaitMs))
        .handle((answer, failure) -> answer != null && hasApplied(answer, index));
  }

  private static boolean hasApplied(PeerResponse answer, long index) {
    try {
      // A broker of an earlier release knows no such question, and is not waited for.
      return answer.status() == 404 || (answer.ok() && answer.json(AppliedResponse.class).index() >= index);
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    clients.values().forEach(PeerClient::close);
    loops.dispose();
  }
}
