package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/** Checks whether the ports that a local cluster needs are free. */
public final class Ports {
  private Ports() {
  }

  /** Fails with "conflict" if any of the nodes' ports is in use. Call this method before any node is started. */
  public static void requireFree(List<NodeSpec> nodes) {
    for (NodeSpec node : nodes) {
      for (int port : node.ports()) {
        if (!isFree(port)) {
          throw new CommandFailure(ExitCode.CONFLICT, "port " + port + ", which " + node.title() + " needs, is in use",
              "`ss -ltnp | grep :" + port + "` shows which process uses it; to use other ports, specify `--base-port "
                  + "P` with a new `--data-dir`");
        }
      }
    }
  }

  public static boolean allFree(List<NodeSpec> nodes) {
    return nodes.stream().flatMap(node -> node.ports().stream()).allMatch(Ports::isFree);
  }

  /**
   * Returns whether no process listens on this port at any address. On macOS, a loopback listener could otherwise take
   * the local clients of a server that listens on all addresses, such as Apache Kafka on port 9092.
   */
  public static boolean isFreeOnAllAddresses(int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(port));
    } catch (IOException e) {
      return false;
    }
    return isFree(port);
  }

  /** Returns whether no process listens on this loopback port. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // Set SO_REUSEADDR as the servers do, so that a port with only TIME_WAIT connections counts as free.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral(NodeSpec.HOST), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
