package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.benchmarks.scale.Controllers.Reply;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.broker.EndpointWire;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.common.wire.replica.BrokerIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A simulated broker that registers with the controllers and sends heartbeats, using a few virtual threads. It stores
 * no logs and responds only to the verification of its address. It keeps other connections open, because a
 * controller treats a refused connection as a sign that the broker's process has exited.
 */
final class FakeBroker implements AutoCloseable {
  private static final long BEAT_MS = 300;
  private static final Duration REGISTER_LIMIT = Duration.ofSeconds(10);
  private static final Duration BEAT_LIMIT = Duration.ofSeconds(1);
  private static final int REGISTER_ATTEMPTS = 50;

  private final int id;
  private final Controllers controllers;
  private final ServerSocket socket;
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private String clusterId = "";
  private long epoch;
  private volatile boolean beating;
  private volatile long lastBeatNanos;
  private volatile @Nullable RuntimeException failure;
  private @Nullable Thread heart;

  FakeBroker(int id, Controllers controllers) {
    this.id = id;
    this.controllers = controllers;
    try {
      this.socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.startVirtualThread(this::accept);
  }

  int id() {
    return id;
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        Socket connection = socket.accept();
        connections.add(connection);
        Thread.startVirtualThread(() -> swallow(connection));
      } catch (IOException e) {
        return; // The socket was closed.
      }
    }
  }

  /** Discards all input until the peer closes the connection. */
  private void swallow(Socket connection) {
    try (connection) {
      byte[] verification = ("POST " + BrokerIdentity.PATH).getBytes(StandardCharsets.US_ASCII);
      if (Arrays.equals(connection.getInputStream().readNBytes(verification.length), verification)) {
        connection.getOutputStream().write(
            "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}".getBytes(StandardCharsets.US_ASCII));
      }
      connection.getInputStream().transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // A broken connection is treated like a closed one.
    }
    connections.remove(connection);
  }

  /** Registers as a broker with an empty disk. */
  void register() {
    String host = socket.getInetAddress().getHostAddress();
    RegisterBrokerRequest request = new RegisterBrokerRequest(null, id, UUID.randomUUID(), List.of(UUID.randomUUID()),
        List.of(new EndpointWire("CLIENT", host, socket.getLocalPort()),
            new EndpointWire("INTERNAL", host, socket.getLocalPort())),
        null, -1, RestartClass.LOSSY, "sync",
        MetadataLevel.FEATURES);
    Reply<RegisterBrokerResponse> reply = new Reply.Unknown<>("not sent");
    for (int attempt = 0; attempt < REGISTER_ATTEMPTS; attempt++) {
      reply = controllers.post("/cluster/v1/brokers/register", request, RegisterBrokerResponse.class, REGISTER_LIMIT);
      if (reply instanceof Reply.Done<RegisterBrokerResponse> done) {
        clusterId = done.value().clusterId();
        epoch = done.value().brokerEpoch();
        return;
      }
      Wait.millis(100);
    }
    throw new BenchmarkFailure("broker " + id + " could not register: " + reply);
  }

  void startBeating() {
    beating = true;
    heart = Thread.ofVirtual().name("broker-" + id).start(() -> {
      try {
        beat();
      } catch (RuntimeException e) {
        failure = e;
      }
    });
  }

  private void beat() {
    long applied = epoch;
    while (beating) {
      // Report the controller's last commit index as applied, to simulate a broker that never lags.
      HeartbeatRequest request = new HeartbeatRequest(clusterId, id, epoch, applied, false, false, List.of(),
          List.of(), List.of(), null);
      long sentAt = System.nanoTime();
      switch (controllers.post("/cluster/v1/brokers/heartbeat", request, HeartbeatResponse.class, BEAT_LIMIT)) {
        case Reply.Done<HeartbeatResponse> done -> {
          lastBeatNanos = sentAt;
          applied = Math.max(applied, done.value().commitIndex());
        }
        case Reply.Refused<HeartbeatResponse> refused when refused.code() != ErrorCode.NOT_CONTROLLER ->
            throw new BenchmarkFailure("heartbeat of broker " + id + ": " + refused);
        default -> {
          // No controller is active. The next heartbeat is the retry.
        }
      }
      Wait.millis(BEAT_MS);
    }
  }

  /**
   * Simulates a hung process: stops the heartbeats but keeps listening. Returns the {@code nanoTime} at which the last
   * successful heartbeat was sent.
   */
  long stopBeating() {
    beating = false;
    Thread beater = heart;
    try {
      if (beater != null) {
        beater.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchmarkFailure("interrupted", e);
    }
    return lastBeatNanos;
  }

  /** Simulates a process exit by closing all sockets, and returns the {@code nanoTime} of the exit. */
  long die() {
    stopBeating();
    long now = System.nanoTime();
    close();
    return now;
  }

  /** Throws if a heartbeat was rejected permanently. */
  void check() {
    RuntimeException failed = failure;
    if (failed != null) {
      throw failed;
    }
  }

  @Override
  public void close() {
    beating = false;
    try {
      socket.close();
      for (Socket connection : connections) {
        connection.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
