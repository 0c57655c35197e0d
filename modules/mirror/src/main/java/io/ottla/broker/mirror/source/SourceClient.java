package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.OttlaException;
import io.ottla.common.process.NodeThreads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/**
 * The event loop for the connections to one source. It has at most two connections to each broker, so that a waiting
 * fetch delays no other request. Thread-safe; every request completes, at the latest after a timeout.
 */
final class SourceClient implements AutoCloseable {
  /** The version of Kafka 2.1. */
  static final short OLDEST_FETCH_VERSION = 10;
  private static final int MAX_IN_FLIGHT = 100;
  private static final int MAX_CLUSTER_ID_LENGTH = 255;
  /** Longer than the timeouts of {@link SourceConnection}, which produce better messages. */
  private static final int LIBRARY_TIMEOUT_MS = 600_000;

  private record Lane(HostAndPort address, boolean forFetches) {}

  private record Submitted(Lane lane, SourceConnection.Request request) {}

  private final SourceContext context;
  private final @Nullable String pinnedClusterId;
  private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();
  private volatile boolean closed;
  // Only the I/O thread uses the following fields.
  private final Map<Lane, SourceConnection> lanes = new HashMap<>();
  private final Map<String, SourceConnection> byId = new HashMap<>();
  private final Map<String, InetAddress> resolved = new HashMap<>();
  private final ApiVersions versions = new ApiVersions();
  private final Metrics metrics;
  private final SourceChannels channels;
  private final ResponseMemory memory;
  private final Selector selector;
  private final NetworkClient network;
  private int lastId;
  /** Selects among the addresses of a name, so that one dead address does not block the others. */
  private int failedConnections;

  /** @param pinnedClusterId null to accept any cluster except the local one */
  SourceClient(SourceSettings settings, @Nullable String pinnedClusterId, SourceContext context) {
    this.context = context;
    this.pinnedClusterId = pinnedClusterId;
    this.channels = new SourceChannels(settings, id -> Objects.requireNonNull(byId.get(id)));
    this.metrics = new Metrics();
    this.memory = new ResponseMemory(context.memory());
    this.selector = new Selector(Integer.MAX_VALUE, Selector.NO_IDLE_TIMEOUT_MS, metrics, Time.SYSTEM, "mirror",
        Map.of(), false, false, channels, memory.open(false), SourceChannels.SILENT);
    this.network = new NetworkClient(new ManualMetadataUpdater(), null, selector, "ottla-mirror", MAX_IN_FLIGHT,
        LIBRARY_TIMEOUT_MS, LIBRARY_TIMEOUT_MS, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE,
        LIBRARY_TIMEOUT_MS, LIBRARY_TIMEOUT_MS, LIBRARY_TIMEOUT_MS, Time.SYSTEM, true, versions, null,
        SourceChannels.SILENT, host -> new InetAddress[] {Objects.requireNonNull(resolved.get(host))}, null,
        Long.MAX_VALUE, MetadataRecoveryStrategy.NONE, BootstrapConfiguration.DISABLED, false);
  }

  void start() {
    var _ = NodeThreads.start("ottla-mirror-io", this::run);
  }

  /** Sends a request. The result fails only with an {@link OttlaException}. */
  CompletableFuture<Reply> send(HostAndPort to, boolean forFetches, AbstractRequest.Builder<?> builder) {
    CompletableFuture<Reply> result = new CompletableFuture<>();
    submitted.add(new Submitted(new Lane(to, forFetches),
        new SourceConnection.Request(builder, result, Time.SYSTEM.milliseconds())));
    if (closed) {
      failSubmitted();
    } else {
      network.wakeup();
    }
    return result;
  }

  private void run() {
    while (!closed) {
      try {
        poll(Time.SYSTEM::milliseconds);
      } catch (RuntimeException e) { // the library does not tell which connection has caused the exception
        lanes.values().forEach(connection -> connection.close(SourceErrors
            .of("The source has sent an invalid response (" + e.getClass().getSimpleName() + ").")));
      }
      removeClosed();
    }
    lanes.values().forEach(connection -> connection.close(stopped()));
    failSubmitted();
    network.close();
    metrics.close();
  }

  /** Runs one iteration of the event loop. Tests call this method instead of {@link #start}. */
  void poll(LongSupplier clockMs) {
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      try {
        lanes.computeIfAbsent(next.lane(), this::open).add(next.request());
      } catch (OttlaException e) {
        next.request().result().completeExceptionally(e);
      } catch (RuntimeException e) { // no connection has the request, so no timeout would end it
        next.request().result().completeExceptionally(SourceConnection.error(next.lane().address(),
            "has an address that this broker cannot check (" + e.getClass().getSimpleName() + ")."));
      }
    }
    long nowMs = clockMs.getAsLong();
    lanes.values().forEach(connection -> connection.advance(nowMs));
    removeClosed();
    boolean isWaiting = memory.isAwaited() || lanes.values().stream().anyMatch(SourceConnection::hasQueuedRequests);
    var _ = network.poll(isWaiting ? 20 : 1_000, nowMs);
    selector.connected().forEach(id -> Optional.ofNullable(byId.get(id)).ifPresent(SourceConnection::onEstablished));
    selector.completedReceives()
        .forEach(receive -> Optional.ofNullable(byId.get(receive.source())).ifPresent(one -> one.memory().clear()));
    selector.clearCompletedReceives();
  }

  private void removeClosed() {
    lanes.values().removeIf(connection -> {
      if (connection.isClosed()) {
        byId.remove(connection.id());
        versions.remove(connection.id());
        failedConnections += connection.wasEstablished() ? 0 : 1;
      }
      return connection.isClosed();
    });
    if (byId.size() < resolved.size()) {
      resolved.keySet().retainAll(lanes.keySet().stream().map(lane -> lane.address().host()).toList());
    }
  }

  private SourceConnection open(Lane lane) {
    HostAndPort address = lane.address();
    List<InetAddress> found;
    try {
      found = List.of(InetAddress.getAllByName(address.host()));
    } catch (UnknownHostException e) {
      throw SourceConnection.error(address, "has a host name that does not resolve.");
    }
    if (address.port() < 1 || address.port() > 65_535) {
      throw SourceConnection.error(address, "has an invalid port.");
    }
    if (found.stream().anyMatch(one -> context.isOwnListener().test(new InetSocketAddress(one, address.port())))) {
      throw SourceConnection.error(address, "is a listener of this cluster. Check bootstrap.servers, and the "
          + "source's advertised.listeners.");
    }
    // As Kafka's clients do, use only the preferred address family.
    List<InetAddress> usable = found.stream().filter(one -> one.getClass() == found.getFirst().getClass()).toList();
    resolved.put(address.host(), usable.get(Math.floorMod(failedConnections, usable.size())));
    lastId = lastId % (Integer.MAX_VALUE - 1) + 1;
    SourceConnection connection = new SourceConnection(network, lastId, address, channels.usesSasl(),
        memory.open(lane.forFetches()), this::identify, Time.SYSTEM.milliseconds());
    byId.put(connection.id(), connection);
    return connection;
  }

  private void identify(SourceConnection connection, MetadataResponse response) {
    NodeApiVersions supported = versions.get(connection.id());
    ApiVersionsResponseData.ApiVersion fetch = supported == null ? null : supported.apiVersion(ApiKeys.FETCH);
    String clusterId = response.clusterId();
    if (supported == null || fetch == null || fetch.maxVersion() < OLDEST_FETCH_VERSION || clusterId == null
        || clusterId.isEmpty()
        || clusterId.length() > MAX_CLUSTER_ID_LENGTH) {
      throw connection.unsupported();
    }
    if (supported.apiVersion(ApiKeys.DESCRIBE_CONFIGS) == null) {
      throw connection.error("does not support the request DescribeConfigs, so the retention of its topics is "
          + "unknown. Copy its records with a consumer and a producer instead.");
    }
    if (clusterId.equals(context.localClusterId().get())) {
      throw connection.error("has the id of this cluster. A cluster cannot mirror itself.");
    }
    if (pinnedClusterId != null && !pinnedClusterId.equals(clusterId)) {
      throw connection.error("belongs to cluster " + clusterId + ", but the mirror copies cluster " + pinnedClusterId
          + ".");
    }
  }

  private void failSubmitted() {
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      next.request().result().completeExceptionally(stopped());
    }
  }

  private static OttlaException stopped() {
    return SourceErrors.of("The broker has closed its connections to the source.");
  }

  /** Does not wait for the I/O thread, which may be resolving a name. */
  @Override
  public void close() {
    closed = true;
    network.wakeup();
  }
}
