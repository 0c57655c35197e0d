package io.ottla.controller.boot;

import io.ottla.common.metadata.Endpoint;
import io.ottla.controller.storage.MetadataCopy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the nodes in a copy of the metadata that are still running. It only opens a connection to each internal
 * listener, so it needs neither the node secrets nor a certificate.
 */
final class NodeProbe {
  private static final int TIMEOUT_MS = 5_000;

  private final Predicate<Node> responds;

  /** @param name the role and the node id, such as {@code broker 101} */
  record Node(String name, String host, int port) {}

  NodeProbe(Predicate<Node> responds) {
    this.responds = responds;
  }

  static NodeProbe overTcp() {
    return new NodeProbe(node -> {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(node.host(), node.port()), TIMEOUT_MS);
        return true;
      } catch (IOException e) {
        return false;
      }
    });
  }

  /** Probes all nodes concurrently. The timeout also covers the lookup of a host's name. */
  List<Node> running(MetadataCopy copy) {
    List<CompletableFuture<List<Node>>> probes = nodes(copy).map(node -> CompletableFuture
        .supplyAsync(() -> Stream.of(node).filter(responds).toList(), Thread::startVirtualThread)
        .completeOnTimeout(List.of(), TIMEOUT_MS, TimeUnit.MILLISECONDS)).toList();
    return probes.stream().flatMap(probe -> probe.join().stream()).toList();
  }

  /** A recovered controller that has never started has the port 0. */
  private static Stream<Node> nodes(MetadataCopy copy) {
    return Stream.concat(
        copy.voters().stream().filter(voter -> voter.port() != 0)
            .map(voter -> new Node("controller " + voter.key().nodeId(), voter.host(), voter.port())),
        copy.image().brokers().values().stream().flatMap(broker -> broker.endpoint(Endpoint.INTERNAL).stream()
            .map(endpoint -> new Node("broker " + broker.brokerId(), endpoint.host(), endpoint.port()))));
  }
}
