package io.ottla.controller.http.inbound;

import io.ottla.common.config.Role;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Caller;
import io.ottla.common.security.access.AclEnforcer;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AdminClients;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.TopicBatch;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.MetadataFetchResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.controller.control.HeartbeatCommand;
import io.ottla.controller.control.RegisterBrokerCommand;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import io.ottla.controller.runtime.MetadataPublisher;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.util.RawValue;

/**
 * The controller endpoints that brokers call. Only the active controller handles commands, but any controller serves
 * committed metadata.
 */
final class ClusterEndpoints {
  private static final int MAX_BODY_BYTES = 16 * 1024 * 1024;
  /** A report lists every log of a broker. This limit allows 160,000 logs whose topics have the longest names. */
  private static final int MAX_REPORT_BYTES = 64 * 1024 * 1024;
  private static final int MAX_PAGE_BYTES = 16 * 1024 * 1024;
  private static final long MAX_WAIT_MS = 30_000;

  private final ControllerHost host;
  private final MonotonicClock clock;
  private final AclEnforcer authorizer;
  private final AddressChecks addresses;
  private final UncleanElector elector;
  /** Limits the bodies of the schema registrations in progress, which any producer can cause through any broker. */
  private final MemoryBudget registrations = new MemoryBudget(2L * MetadataRecord.MAX_ENTRY_BYTES);

  ClusterEndpoints(ControllerHost host, MonotonicClock clock, AclEnforcer authorizer) {
    this.authorizer = authorizer;
    this.host = host;
    this.clock = clock;
    this.addresses = new AddressChecks(host, clock);
    this.elector = new UncleanElector(host);
  }

  void addTo(ControllerRoutes routes) {
    fromBroker(routes, "/cluster/v1/brokers/register", RegisterBrokerRequest.class, this::register);
    fromBroker(routes, "/cluster/v1/brokers/heartbeat", HeartbeatRequest.class, this::heartbeat);
    fromBroker(routes, "/cluster/v1/partitions/alter", AlterPartitionsRequest.class, this::alter);
    fromBroker(routes, "/cluster/v1/producer-ids", AllocateProducerIdsRequest.class, this::producerIds);
    fromBroker(routes, ReportLogsRequest.PATH, MAX_REPORT_BYTES, ReportLogsRequest.class, this::reportLogs);
    routes.add("GET", "/cluster/v1/metadata", (in, controller) -> metadata(controller,
        InternalExchange.longParameter(in, "fromIndex", 1), InternalExchange.longParameter(in, "maxBytes", 1 << 20),
        InternalExchange.longParameter(in, "maxWaitMs", 0)));
    for (AdminCall call : AdminCall.values()) {
      routes.add("POST", call.path(), (in, controller) -> {
        try (HeldMemory memory =
            call == AdminCall.REGISTER_SCHEMA ? registrations.open(MemoryUse.PRODUCE) : HeldMemory.unlimited()) {
          return administer(call, InternalExchange.body(in, MAX_BODY_BYTES, memory), InternalExchange.certified(in),
              controller);
        }
      });
    }
    TopicBatch.CALLS.forEach(call -> routes.post(TopicBatch.path(call), MAX_BODY_BYTES, TopicBatch.class,
        (batch, controller) -> administerAll(call, batch, controller)));
  }

  private Object administerAll(AdminCall call, TopicBatch batch, Controller controller) throws InterruptedException {
    List<AdminRequest<?>> requests = batch.items().stream()
        .<AdminRequest<?>>map(item -> InternalExchange.json(WireJson.write(item), call.request())).toList();
    return ControllerRoutes.await(controller.administerAll(requests,
        image -> requests.forEach(request -> require(batch.clients(), image, request))));
  }

  private Object administer(AdminCall call, byte[] body, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    AdminRequest<?> request = InternalExchange.json(body, call.request());
    if (request instanceof CommitRemoteLogsRequest commit) {
      caller.require(controller.identity().clusterId(), Role.BROKER, commit.brokerId());
    }
    List<Caller> clients = InternalExchange.json(body, AdminClients.class).clients();
    if (request instanceof ElectLeadersRequest elect && elect.type() == ElectLeadersRequest.Type.UNCLEAN) {
      return elector.elect(controller, elect, image -> require(clients, image, request));
    }
    AdminRequest<?> whole =
        request instanceof UpdateFeaturesRequest update ? update.with(controllers(controller)) : request;
    return ControllerRoutes.await(controller.administer(whole, image -> require(clients, image, request)));
  }

  private interface BrokerHandler<T> {
    Object handle(T request, CertifiedNode caller, Controller controller) throws InterruptedException;
  }

  private static <T> void fromBroker(ControllerRoutes routes, String path, Class<T> type, BrokerHandler<T> handler) {
    fromBroker(routes, path, MAX_BODY_BYTES, type, handler);
  }

  private static <T> void fromBroker(ControllerRoutes routes, String path, int maxBytes, Class<T> type,
      BrokerHandler<T> handler) {
    routes.add("POST", path, (in, controller) -> handler.handle(InternalExchange.json(in, maxBytes, type),
        InternalExchange.certified(in), controller));
  }

  private static void checkBroker(CertifiedNode caller, Controller controller, @Nullable String clusterId,
      int brokerId) {
    String own = controller.identity().clusterId();
    if (!own.equals(clusterId)) {
      throw new OttlaException(ErrorCode.INVALID_CLUSTER_ID,
          "this controller belongs to cluster " + own + ", not " + clusterId);
    }
    caller.require(own, Role.BROKER, brokerId);
  }

  private void require(@Nullable List<Caller> clients, MetadataImage image, AdminRequest<?> request) {
    if (clients != null) {
      clients.forEach(client -> authorizer.require(image, client, request));
    }
  }

  /** Returns the metadata levels that each voter and observer supports. */
  private List<Node> controllers(Controller controller) {
    ControllerStatus status = controller.status();
    if (status == null || !status.active()) {
      throw new OttlaException(ErrorCode.NOT_CONTROLLER, "this controller is not the active controller");
    }
    List<Voter> all = new ArrayList<>(status.quorum().voters().voters());
    all.addAll(status.quorum().observers());
    return Migrator.levels(host, status, all);
  }

  private Object register(RegisterBrokerRequest request, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    caller.require(controller.identity().clusterId(), Role.BROKER, request.brokerId());
    RegisterBrokerCommand command = Commands.register(request);
    if (controller.identity().clusterId().equals(request.clusterId())) {
      ControllerRoutes.await(controller.checkHistory(command, request.copy()));
      if (controller.identity().recoveryEpoch() > 0) {
        ControllerRoutes.await(controller.checkCopy(request.brokerId(), request.copy()));
      }
    }
    long epoch = ControllerRoutes.await(controller.register(command)).brokerEpoch();
    return new RegisterBrokerResponse(controller.identity().clusterId(), epoch);
  }

  private Object heartbeat(HeartbeatRequest request, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    long arrivedMs = clock.millis();
    checkBroker(caller, controller, request.clusterId(), request.brokerId());
    ControllerRoutes.await(controller.checkHistory(request));
    AddressChecks.State address = addresses
        .of(new BrokerIdentity(request.clusterId(), request.brokerId(), request.brokerEpoch()), controller.status());
    HeartbeatCommand.Acknowledged beat = ControllerRoutes
        .await(controller.heartbeat(Commands.heartbeat(request, address.verified()), arrivedMs));
    if (request.disk() != null) {
      controller.reportDisk(request.brokerId(), request.brokerEpoch(), request.disk());
    }
    ControllerStatus status = controller.status();
    long term = status == null ? 0 : status.quorum().term();
    // Confirm leadership with a majority, so that a deposed or partitioned controller cannot extend a broker's lease.
    long committed = ControllerRoutes.await(controller.read()).index();
    return new HeartbeatResponse(beat.fenced(), beat.shouldShutdown(), beat.caughtUp(), term, committed,
        controller.demotionIndex(request.brokerId()), beat.clocks(), beat.reportLogs(), address.problem());
  }

  private Object alter(AlterPartitionsRequest request, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    checkBroker(caller, controller, request.clusterId(), request.brokerId());
    return Commands.altered(ControllerRoutes.await(controller.alterPartitions(Commands.alter(request))));
  }

  private Object producerIds(AllocateProducerIdsRequest request, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    checkBroker(caller, controller, request.clusterId(), request.brokerId());
    return ControllerRoutes.await(controller.allocateProducerIds(request));
  }

  private Object reportLogs(ReportLogsRequest request, CertifiedNode caller, Controller controller)
      throws InterruptedException {
    checkBroker(caller, controller, request.clusterId(), request.brokerId());
    for (ReportLogsRequest.Log log : Commands.present(request.logs(), "logs")) {
      Commands.present(Commands.present(log, "a log").topicId(), "topicId");
      Commands.present(log.topic(), "topic");
    }
    return ControllerRoutes.await(controller.reportLogs(request));
  }

  private Object metadata(Controller controller, long from, long maxBytes, long maxWaitMs) throws InterruptedException {
    MetadataPublisher.Page page = controller.metadata().read(from, Math.clamp(maxBytes, 1, MAX_PAGE_BYTES),
        Math.clamp(maxWaitMs, 0, MAX_WAIT_MS));
    ControllerStatus status = controller.status();
    List<MetadataFetchResponse.Entry> entries = page.entries().stream()
        .map(entry -> new MetadataFetchResponse.Entry(entry.index(), entry.term(), raw(entry.json()))).toList();
    return new MetadataFetchResponse(controller.identity().clusterId(), status == null ? 0 : status.quorum().term(),
        page.endIndex(), page.logStartIndex(), ControllerRoutes.leader(controller), entries, page.previous());
  }

  /** Wraps an entry's stored JSON so that it is sent verbatim, without being parsed and serialized again. */
  private static POJONode raw(byte[] json) {
    return new POJONode(new RawValue(new String(json, StandardCharsets.UTF_8)));
  }
}
