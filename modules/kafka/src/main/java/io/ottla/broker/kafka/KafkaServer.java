package io.ottla.broker.kafka;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admission.ClientCapacity;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.sasl.SaslMechanism;
import io.ottla.broker.security.Admission;
import io.ottla.broker.security.Authenticator;
import io.ottla.common.config.Listener;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.Tls;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.access.UnauthenticatedConnections;
import io.ottla.common.time.MonotonicClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread-per-connection server for the Kafka protocol. Each listener has an acceptor thread, and one timer checks the
 * deadlines of all connections. Thread-safe.
 */
public final class KafkaServer {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaServer.class);
  private static final int BACKLOG = 4_096;
  static final long CHECK_INTERVAL_MS = 500;
  private static final long DRAIN_MS = 1_000;
  private static final long POLL_MS = 20;

  /**
   * How the listeners identify and admit clients.
   *
   * @param tls null if {@code ssl.bundle.client} is not set
   */
  public record Security(@Nullable Tls tls, List<SaslMechanism> mechanisms, Authenticator authenticator,
      Admission admission) {}

  /** The parts of the process that the listeners share with the REST API. */
  public record Resources(ClientCapacity capacity, MemoryBudget memory, MeterRegistry meters, MonotonicClock clock) {}

  private final NodeConfig config;
  private final List<KafkaListener> listeners;
  private final BooleanSupplier brokerStarted;
  private final KafkaServices services;
  private final int maxConnections;
  private final Semaphore permits;
  private final UnauthenticatedConnections<KafkaConnection> unauthenticated;
  private final Set<KafkaConnection> connections = ConcurrentHashMap.newKeySet();
  private final List<ServerSocket> sockets = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer = NodeThreads.timer("ottla-kafka-deadlines");
  private volatile boolean stopping;
  private volatile BooleanSupplier abandoned = () -> false;
  private volatile boolean wasAbandoned;

  /** @param brokerStarted whether the broker's metadata is recent enough to serve clients */
  public KafkaServer(NodeConfig config, List<KafkaApi.Family> families, Security security, Resources resources,
      BooleanSupplier brokerStarted) {
    this.config = config;
    this.brokerStarted = brokerStarted;
    this.listeners = config.kafkaListeners().stream()
        .map(address -> KafkaListener.of(config, address, security.tls(), security.mechanisms())).toList();
    this.maxConnections = resources.capacity().kafkaConnections(listeners.stream().anyMatch(one -> one.tls() != null));
    this.permits = new Semaphore(maxConnections);
    this.unauthenticated = new UnauthenticatedConnections<>(maxConnections, one -> !one.isAuthenticated());
    List<String> names = config.kafkaListeners().stream().map(Listener::name).toList();
    this.services = new KafkaServices(new ApiTable(families, config.kafka().maxVersions()),
        new FrameMemory(resources.memory(), config.http().maxBodyBytes()), new LargeRequests(LargeRequests.MAX_WAIT_MS),
        security.authenticator(), security.admission().forConnections(maxConnections),
        new KafkaMetrics(resources.meters(), names, maxConnections), new ClientSoftware(resources.meters()),
        new ConnectionLog(resources.clock()), resources.clock(), System::currentTimeMillis, config.kafka().maxIdleMs(),
        config.broker().producerExpirationMs(), new ConnectionMemory(resources.memory()),
        new ConnectionMemory(resources.memory()));
    for (KafkaListener listener : listeners) {
      AtomicInteger open = services.metrics().connections(listener.address().name());
      long bytes = ClientCapacity.bytesPerKafkaConnection(listener.tls() != null);
      resources.memory().reserveForConnections(() -> open.get() * bytes);
    }
  }

  /**
   * Closes all connections whenever a disk of a degraded broker starts to hang. A request that is blocked in a system
   * call delays all later responses of its connection, and a disconnect makes the client refresh its metadata.
   */
  public void disconnectWhen(BooleanSupplier hungDiskAbandoned) {
    abandoned = hungDiskAbandoned;
  }

  /** Binds the listeners and starts to accept connections. */
  public void start() {
    for (KafkaListener listener : listeners) {
      ServerSocket socket = bind(listener.address());
      NodeThreads.start("ottla-kafka-acceptor-" + listener.address().name(), () -> acceptAll(listener, socket));
      listener.logStart(config);
    }
    LOG.info("event=kafka_limits connections={}", maxConnections);
    var _ = timer.scheduleWithFixedDelay(this::checkDeadlines, CHECK_INTERVAL_MS, CHECK_INTERVAL_MS,
        TimeUnit.MILLISECONDS);
  }

  private ServerSocket bind(Listener address) {
    try {
      // Only a socket with a channel can be written from direct buffers.
      ServerSocket socket = ServerSocketChannel.open().socket();
      sockets.add(socket);
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(address.host(), address.port()), BACKLOG);
      return socket;
    } catch (IOException e) {
      stop();
      throw new IllegalStateException("cannot listen on " + address.host() + ":" + address.port() + ": "
          + e.getMessage() + "; choose another address for " + address.name() + " in listeners", e);
    }
  }

  /** Returns the port to which the first listener is bound. */
  int port() {
    return sockets.getFirst().getLocalPort();
  }

  private void acceptAll(KafkaListener listener, ServerSocket socket) {
    while (!socket.isClosed()) {
      try {
        accept(listener, socket.accept());
      } catch (IOException e) {
        if (!socket.isClosed()) {
          // The usual cause is a lack of file descriptors, which an immediate retry would not fix.
          services.log().closed(CloseReason.CONNECTION_LIMIT, listener.address().name(), "unknown",
              "cannot accept a connection: " + e.getMessage(), null);
          pause();
        }
      }
    }
  }

  /** Serves the connection, or closes it immediately so that the client tries another broker. */
  private void accept(KafkaListener listener, Socket socket) {
    KafkaConnection connection = new KafkaConnection(services, listener, socket);
    if (!brokerStarted.getAsBoolean()) {
      connection.close(CloseReason.STARTING.because("the broker is starting"));
    } else if (!listener.security().anonymous() && !unauthenticated.admit(connection, socket.getInetAddress())) {
      connection.close(CloseReason.CONNECTION_LIMIT.because("this address already has "
          + unauthenticated.maxPerAddress() + " connections that have not authenticated, which is its limit"));
    } else if (!permits.tryAcquire()) {
      unauthenticated.remove(connection);
      connection.close(CloseReason.CONNECTION_LIMIT
          .because("the Kafka listeners already have " + maxConnections + " connections, which is their limit"));
    } else {
      AtomicInteger open = services.metrics().connections(listener.address().name());
      open.incrementAndGet();
      connections.add(connection);
      if (stopping) {
        connection.stop();
      }
      KafkaConnection.THREADS.newThread(() -> {
        try {
          connection.serve();
        } finally {
          unauthenticated.remove(connection);
          connections.remove(connection);
          open.decrementAndGet();
          permits.release();
        }
      }).start();
    }
  }

  void checkDeadlines() {
    long nowMs = services.clock().millis();
    boolean memoryIsScarce = services.memory().pollScarcity();
    connections.forEach(connection -> connection.checkDeadlines(nowMs, memoryIsScarce));
    boolean before = wasAbandoned;
    wasAbandoned = abandoned.getAsBoolean();
    if (wasAbandoned && !before) {
      List.copyOf(connections).forEach(one -> one.close(CloseReason.DISK_HUNG.because("a log directory is hung")));
    }
  }

  KafkaServices services() {
    return services;
  }

  /** Returns a connection to the first listener that the caller serves itself. */
  KafkaConnection connection(Socket socket) {
    return new KafkaConnection(services, listeners.getFirst(), socket);
  }

  /** Stops accepting connections, gives the requests in progress a short time to complete, and disconnects clients. */
  public void stop() {
    stopping = true;
    for (ServerSocket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.warn("event=kafka_listener_not_closed reason=\"{}\"", e.getMessage());
      }
    }
    long deadlineMs = services.clock().millis() + DRAIN_MS;
    while (!connections.isEmpty() && services.clock().millis() < deadlineMs) {
      connections.forEach(KafkaConnection::stop);
      pause();
    }
    connections.forEach(connection -> connection.close(CloseReason.STOPPING.because("the broker is stopping")));
    timer.shutdown();
  }

  private static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
  }
}
