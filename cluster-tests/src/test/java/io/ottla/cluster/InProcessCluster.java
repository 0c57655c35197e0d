package io.ottla.cluster;

import io.ottla.broker.boot.BrokerNode;
import io.ottla.broker.boot.GroupWiring;
import io.ottla.broker.boot.NodeResources;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.core.GroupMemory;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.http.outbound.DefaultResilience;
import io.ottla.broker.lifecycle.BrokerState;
import io.ottla.broker.partition.PartitionObserver;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ReplicaCalls;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import io.ottla.controller.boot.ControllerNode;
import io.ottla.controller.runtime.RuntimeObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.netty.resources.LoopResources;

/**
 * Three controllers and three brokers in this JVM, over real sockets and real files, without Spring: the quickest
 * cluster that is one. A node that fails fatally is remembered in {@link #failures}.
 */
final class InProcessCluster implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(90);

  private final Path root;
  private final Map<String, String> settings;
  private final List<Integer> controllerPorts;
  private final Map<Integer, Integer> brokerPorts = new TreeMap<>();
  private final Map<Integer, ControllerNode> controllers = new TreeMap<>();
  private final Map<Integer, BrokerNode> brokers = new TreeMap<>();
  private final Map<Integer, GroupCoordinators> groups = new TreeMap<>();
  private final Map<Integer, InternalServer> servers = new TreeMap<>();
  private final NodeCredentials credentials;
  private final Map<Integer, StreamLoop> streams = new ConcurrentHashMap<>();
  private final LoopResources loops = PeerClient.loops("test", 1);
  private final Set<String> failures = new ConcurrentSkipListSet<>();

  InProcessCluster(Path root) {
    this(root, Map.of());
  }

  /** @param settings for every node */
  InProcessCluster(Path root, Map<String, String> settings) {
    this.root = root;
    this.settings = settings;
    FreePorts free = new FreePorts();
    List<Integer> ports = IntStream.range(0, 6).mapToObj(i -> free.next()).toList();
    this.controllerPorts = ports.subList(0, 3);
    for (int id = 1; id <= 3; id++) {
      brokerPorts.put(100 + id, ports.get(2 + id));
    }
    secretFile("controller");
    secretFile("broker");
    credentials = NodeCredentials.of(config(100, "broker", 2));
    for (int id = 1; id <= 3; id++) {
      startController(id);
    }
    brokerPorts.keySet().forEach(this::startBroker);
    brokerPorts.keySet().forEach(this::awaitRunning);
  }

  private void secretFile(String role) {
    try {
      Files.writeString(root.resolve(role + ".secret"), role.repeat(6));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** By which a test can call the nodes as a broker does. */
  NodeCredentials credentials() {
    return credentials;
  }

  private NodeConfig config(int id, String role, int port) {
    String voters = IntStream.rangeClosed(1, 3).mapToObj(n -> n + "@127.0.0.1:" + controllerPorts.get(n - 1))
        .collect(Collectors.joining(","));
    Map<String, String> values = new LinkedHashMap<>();
    values.put("process.roles", role);
    values.put("node.id", Integer.toString(id));
    values.put("controller.quorum.initial.voters", voters);
    values.put("listeners", (role.equals("broker") ? "CLIENT://127.0.0.1:1," : "") + "INTERNAL://127.0.0.1:" + port);
    values.put("broker.secret.file", root.resolve("broker.secret").toString());
    if (role.equals("controller")) {
      values.put("controller.secret.file", root.resolve("controller.secret").toString());
    }
    values.put("log.dirs", root.resolve(role + "-" + id).toString());
    // Patient where a loaded machine would otherwise decide the outcome.
    values.put("controller.quorum.election.timeout.min.ms", "1000");
    values.put("controller.quorum.election.timeout.max.ms", "2000");
    values.put("controller.quorum.check.quorum.window.ms", "1500");
    values.put("controller.quorum.request.timeout.ms", "800");
    values.put("broker.session.timeout.ms", "6000");
    values.putAll(settings);
    return NodeSettings.read(values);
  }

  private void startController(int id) {
    NodeConfig config = config(id, "controller", controllerPorts.get(id - 1));
    InternalServer server = InternalServer.start("127.0.0.1", controllerPorts.get(id - 1), NodeCredentials.of(config));
    servers.put(id, server);
    controllers.put(id, ControllerNode.start(config, server, RuntimeObserver.NONE, MonotonicClock.system(),
        (thread, cause) -> failures.add("controller " + id + " " + thread + ": " + cause), NodeFaults.OFF));
  }

  void startBroker(int id) {
    int port = Objects.requireNonNull(brokerPorts.get(id));
    NodeConfig config = config(id, "broker", port);
    InternalServer server = InternalServer.start("127.0.0.1", port, NodeCredentials.of(config));
    servers.put(id, server);
    StreamLoop peers = new StreamLoop(NodeFaults.OFF, credentials);
    streams.put(id, peers);
    NodeResources resources = new NodeResources(config, server, MonotonicClock.system(), System::currentTimeMillis,
        new SecureRandomSource(), NodeFaults.OFF, new HeapLedger(new HeapPlan(Runtime.getRuntime().maxMemory())),
        MemoryBudget.unlimited(), peers, PartitionObserver.NONE);
    BrokerNode node = new BrokerNode(resources, cause -> failures.add("broker " + id + ": " + cause),
        DefaultResilience.create(MonotonicClock.system()));
    brokers.put(id, node);
    TransactionVerifier transactions = _ -> CompletableFuture
        .failedFuture(ErrorCode.NOT_COORDINATOR.exception("This cluster has no transaction coordinators."));
    groups.put(id, GroupWiring.addCoordinators(node, new GroupMemory(node.heap().account(HeapShare.GROUP_OFFSETS),
        node.heap().account(HeapShare.GROUP_CONSUMERS)), transactions));
    node.start(new BrokerNode.Ports(transactions, GroupCallCodec.endpoint(groups(id), node.endpointContext()),
        RetentionHolds.NONE, RemoteRecords.NONE, null));
  }

  /** Stops in order, as on SIGTERM. */
  void stopBroker(int id) {
    broker(id).close();
    Objects.requireNonNull(servers.remove(id)).close();
    Objects.requireNonNull(streams.remove(id)).close();
  }

  void awaitRunning(int id) {
    Waiting.until("broker " + id + " is running; failures " + failures, PATIENCE,
        () -> broker(id).health().status().state() == BrokerState.RUNNING);
  }

  BrokerNode broker(int id) {
    return Objects.requireNonNull(brokers.get(id));
  }

  GroupCoordinators groups(int id) {
    return Objects.requireNonNull(groups.get(id));
  }

  Set<Integer> brokerIds() {
    return brokerPorts.keySet();
  }

  Set<String> failures() {
    return failures;
  }

  /** What a broker says of its replicas, over its own endpoint. */
  ReplicaStatusResponse status(int id) {
    try (PeerClient client = new PeerClient("test", "127.0.0.1", Objects.requireNonNull(brokerPorts.get(id)), 1,
        loops, NodeFaults.OFF, credentials)) {
      PeerResponse response = PeerClient.await(client.get("/replica/v1/status?digest=true", Duration.ofSeconds(10)));
      return response.json(ReplicaStatusResponse.class);
    } catch (IOException e) {
      throw new UnansweredException("broker " + id + " gave no status", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Asks a leader to delete records; the log start offset it has then. */
  long deleteRecords(int id, TopicIdPartition partition, long offset) {
    try (StreamLoop client = new StreamLoop(NodeFaults.OFF, credentials)) {
      Endpoint leader = new Endpoint(Endpoint.INTERNAL, "127.0.0.1", Objects.requireNonNull(brokerPorts.get(id)));
      DeleteRecordsRequest request = new DeleteRecordsRequest(broker(id).view().clusterId(), partition.topicId(),
          partition.partition(), offset, null);
      return PeerClient.await(client.to(leader).call(ReplicaCalls.DELETE_RECORDS, Duration.ofSeconds(10),
          HeldMemory.unlimited(), ByteBuffer.wrap(WireJson.write(request))))
          .json(DeleteRecordsResponse.class).logStartOffset();
    } catch (IOException e) {
      throw new UnansweredException("broker " + id + " deleted no records", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  @Override
  public void close() {
    brokers.values().forEach(BrokerNode::close);
    controllers.values().forEach(ControllerNode::close);
    servers.values().forEach(InternalServer::close);
    streams.values().forEach(StreamLoop::close);
    loops.dispose();
    credentials.close();
  }
}
