package io.ottla.broker.kafka;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.common.config.Listener;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.process.NodeThreads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Accepts the connections of the Kafka listeners. */
public final class KafkaServer implements AutoCloseable {
  private final List<ServerSocket> sockets = new ArrayList<>();

  public KafkaServer(List<Listener> listeners, List<KafkaApi.Family> families, BrokerView view,
      Authenticator authenticator, Admission admission, MemoryBudget memory) throws IOException {
    ApiTable apis = new ApiTable(families);
    for (Listener listener : listeners) {
      ServerSocket server = new ServerSocket();
      sockets.add(server);
      server.bind(new InetSocketAddress(listener.host(), listener.port()), 1024);
      NodeThreads.start("ottla-kafka-acceptor", () -> {
        try {
          while (true) {
            Socket socket = server.accept();
            if (view.brokerEpoch() < 0 || view.image().index() < view.brokerEpoch()) {
              socket.close();
            } else {
              Thread.startVirtualThread(
                  () -> new KafkaConnection(socket).serve(listener.name(), apis, authenticator, admission, memory));
            }
          }
        } catch (IOException e) {
          // The server socket was closed.
        }
      });
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket socket : sockets) {
      socket.close();
    }
  }
}
