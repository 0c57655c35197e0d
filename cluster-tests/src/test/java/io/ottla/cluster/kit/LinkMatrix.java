package io.ottla.cluster.kit;

import io.ottla.cluster.kit.TcpLink.Direction;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The network between the controllers, with a {@link TcpLink} for each ordered pair. Clients and brokers do not use it.
 * Cutting the direction from node A to node B blocks both the requests on A's connections and the responses on B's
 * connections. This class is not thread-safe.
 */
public final class LinkMatrix implements AutoCloseable {
  private record Pair(int from, int to) {}

  private final List<Node> nodes;
  private final Map<Pair, TcpLink> links = new LinkedHashMap<>();

  public LinkMatrix(List<Node> controllers, FreePorts ports) {
    this.nodes = List.copyOf(controllers);
    for (Node from : nodes) {
      for (Node to : nodes) {
        if (from != to) {
          InetSocketAddress target = new InetSocketAddress(InetAddress.getLoopbackAddress(),
              Integer.parseInt(to.internalAddress().substring(to.internalAddress().indexOf(':') + 1)));
          links.put(new Pair(from.id(), to.id()), new TcpLink(ports.next(), target));
        }
      }
    }
  }

  /** Returns the node's voter list, with its own real address and the address of a link for every other voter. */
  public String votersSeenBy(Node node) {
    return nodes.stream().map(other -> other.id() + "@"
        + (other == node ? other.internalAddress() : "127.0.0.1:" + link(node, other).port()))
        .collect(Collectors.joining(","));
  }

  /** Returns the link that carries the connections that {@code from} opens to {@code to}. */
  public TcpLink link(Node from, Node to) {
    return Objects.requireNonNull(links.get(new Pair(from.id(), to.id())), () -> "no link from " + from + " to " + to);
  }

  /** Returns the links between all pairs of controllers. */
  public Collection<TcpLink> all() {
    return links.values();
  }

  /** Blocks all traffic from one node to the other. The opposite direction is not affected. */
  public void cut(Node from, Node to) {
    link(from, to).hold(Direction.FORTH);
    link(to, from).hold(Direction.BACK);
  }

  /** Blocks the traffic between two nodes in both directions. */
  public void cutBoth(Node one, Node other) {
    cut(one, other);
    cut(other, one);
  }

  /** Blocks the node's incoming traffic, but not its outgoing traffic. */
  public void deafen(Node node) {
    othersThan(node).forEach(other -> cut(other, node));
  }

  /** Blocks the node's outgoing traffic, but not its incoming traffic. */
  public void silence(Node node) {
    othersThan(node).forEach(other -> cut(node, other));
  }

  /** Blocks all traffic to and from the node. */
  public void isolate(Node node) {
    deafen(node);
    silence(node);
  }

  private List<Node> othersThan(Node node) {
    List<Node> others = new ArrayList<>(nodes);
    others.remove(node);
    return others;
  }

  /** Restores all links, and delivers the bytes that were blocked. */
  public void heal() {
    links.values().forEach(TcpLink::heal);
  }

  @Override
  public void close() {
    links.values().forEach(TcpLink::close);
  }
}
