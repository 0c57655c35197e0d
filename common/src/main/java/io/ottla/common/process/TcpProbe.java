package io.ottla.common.process;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import jdk.net.ExtendedSocketOptions;

/** Opens TCP connections to find out whether a process is listening. The methods block and are thread-safe. */
final class TcpProbe {
  /**
   * The connect timeout, which is far below the operating system's own (at least 3 s). A {@link ConnectException} means
   * either a refused connection or the operating system's timeout, and its message is localized. This shorter timeout
   * throws a different exception, so a ConnectException always means a refused connection.
   */
  static final int TIMEOUT_MS = 500;
  /** TCP keep-alive options that close the connection to an unreachable machine after about ten seconds of silence. */
  private static final Map<SocketOption<Integer>, Integer> KEEP_ALIVE = Map.of(ExtendedSocketOptions.TCP_KEEPIDLE, 4,
      ExtendedSocketOptions.TCP_KEEPINTERVAL, 2, ExtendedSocketOptions.TCP_KEEPCOUNT, 3);

  private TcpProbe() {
  }

  sealed interface Outcome {
    /** The operating system accepted the connection. */
    record Connected(Socket socket) implements Outcome {}

    /** Every address refused the connection, so no process is listening. */
    record Refused() implements Outcome {}

    /** The attempt did not show whether a process is listening. */
    record Unclear(String reason) implements Outcome {}
  }

  /** Returns all addresses of the host. Throws {@link IOException} if the name cannot be resolved. */
  static List<InetSocketAddress> resolve(String host, int port) throws IOException {
    return Arrays.stream(InetAddress.getAllByName(host)).map(address -> new InetSocketAddress(address, port)).toList();
  }

  /** Tries the addresses in order until one accepts. Returns {@code Refused} only if all of them refuse. */
  static Outcome connect(List<InetSocketAddress> addresses) {
    List<String> unclear = new ArrayList<>();
    for (InetSocketAddress address : addresses) {
      switch (connect(address)) {
        case Outcome.Connected connected -> {
          return connected;
        }
        case Outcome.Unclear(String reason) -> unclear.add(reason);
        case Outcome.Refused() -> {
        }
      }
    }
    boolean allRefused = unclear.isEmpty() && !addresses.isEmpty();
    return allRefused ? new Outcome.Refused() : new Outcome.Unclear(unclear.toString());
  }

  private static Outcome connect(InetSocketAddress address) {
    Socket socket = new Socket();
    try {
      prepare(socket);
      socket.connect(address, TIMEOUT_MS);
      if (isConnectedToItself(socket)) {
        socket.setSoLinger(true, 0);
        socket.close();
        return new Outcome.Refused();
      }
      return new Outcome.Connected(socket);
    } catch (IOException e) {
      closeQuietly(socket);
      return e instanceof ConnectException
          ? new Outcome.Refused()
          : new Outcome.Unclear(address + ": " + e.getMessage());
    }
  }

  private static void prepare(Socket socket) throws IOException {
    socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    for (Map.Entry<SocketOption<Integer>, Integer> option : KEEP_ALIVE.entrySet()) {
      if (socket.supportedOptions().contains(option.getKey())) {
        socket.setOption(option.getKey(), option.getValue());
      }
    }
  }

  /**
   * Detects a TCP self-connection, which occurs on the local machine if the ephemeral source port happens to equal the
   * destination port. It proves that no process is listening. The caller must release the port before the process
   * restarts.
   */
  private static boolean isConnectedToItself(Socket socket) {
    return socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress());
  }

  static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // No data can be lost, and the descriptor is released in any case.
    }
  }
}
