package io.ottla.broker.http.internal;

import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.PushSink;
import io.ottla.broker.partition.ReadOutcome;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.runtime.FetchReply;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.config.Role;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.security.AclOperation;
import io.ottla.common.stream.PushChannel;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.BinaryFrame;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.BrokerIdentity;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadManyResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;
import io.ottla.common.wire.replica.LogEndsRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.ReplicaCalls;
import io.ottla.common.wire.replica.Report;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The internal server's endpoints for this broker's replicas. Fetches, reports and appends run on the event loop.
 * Every other request runs on its own virtual thread and may block.
 */
public final class ReplicaEndpoints {

  private static final int MAX_JSON_BYTES = 16 * 1024 * 1024;
  private static final int SMALL_BODY_BYTES = 4 * 1024;

  private final ReplicaManager replicas;
  private final CoordinatorEndpoint<ForwardReadRequest, ?> embedded;
  private final BrokerSession session;
  private final int maxBodyBytes;
  private final MemoryBudget memory;
  private final ForwardedAuthorizer authorizer;
  private final StreamLoop streams;

  /**
   * @param embedded serves the coordinator requests that use a partition read as their envelope
   * @param maxBodyBytes the maximum size of a forwarded append request
   * @param authorizer authorizes the clients on whose behalf other brokers forward requests
   * @param streams the event loop that reads requests from other brokers
   */
  public ReplicaEndpoints(ReplicaManager replicas, CoordinatorEndpoint<ForwardReadRequest, ?> embedded,
      BrokerSession session, int maxBodyBytes, MemoryBudget memory, ForwardedAuthorizer authorizer,
      StreamLoop streams) {
    this.authorizer = authorizer;
    this.streams = streams;
    this.replicas = replicas;
    this.embedded = embedded;
    this.session = session;
    this.maxBodyBytes = maxBodyBytes;
    this.memory = memory;
  }

  /** Registers the routes. Until then, requests to them fail with an error that this node is still starting. */
  public void addTo(InternalServer server, Consumer<StreamServer> otherRoutes) {
    server.route("GET", "/replica/v1/status", this::status);
    server.route("POST", BrokerIdentity.PATH, this::verifyIdentity);
    server.route("POST", LogEndsRequest.PATH, this::logEnds);
    StreamServer routes = new StreamServer(memory, streams);
    otherRoutes.accept(routes);
    routes
        .routeInLoop(ReplicaCalls.FETCH, MemoryUse.REPLICATION, MAX_JSON_BYTES, this::fetch)
        .routeInLoop(ReplicaCalls.REPORT, MemoryUse.REPLICATION, MAX_JSON_BYTES, this::report)
        .routeInLoop(ReplicaCalls.PROBE, MemoryUse.REPLICATION, SMALL_BODY_BYTES, this::probe)
        .routeInLoop(ReplicaCalls.APPEND, MemoryUse.FORWARDED_PRODUCE, maxBodyBytes, this::append)
        .routeInLoop(ReplicaCalls.GUARDED_APPEND, MemoryUse.FORWARDED_PRODUCE, maxBodyBytes, this::appendGuarded)
        .route(ReplicaCalls.READ, MemoryUse.FORWARDED_READ, MAX_JSON_BYTES, this::read)
        .route(ReplicaCalls.DELETE_RECORDS, MemoryUse.FORWARDED_PRODUCE, MAX_JSON_BYTES, this::deleteRecords)
        .addTo(server);
  }

  private void fetch(ServedCall call, byte[] body, HeldMemory held) {
    FetchRequest fetch;
    try {
      fetch = BinaryHeaders.fetchRequest(body);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "body is not a FetchRequest: " + e.getMessage());
    }
    requireCluster(fetch.clusterId());
    call.caller().require(fetch.clusterId(), Role.BROKER, fetch.brokerId());
    CompletableFuture<FetchReply> pending = replicas.fetch(fetch, held, new StreamSink(call.channel()));
    pending.whenComplete((_, _) -> call.serve(() -> {
      FetchReply reply = pending.join();
      send(call, BinaryHeaders.write(reply.header()), reply.records());
    }));
  }

  private record StreamSink(PushChannel channel) implements PushSink {
    @Override
    public void send(Push push, Runnable sent) {
      channel.push(sent, push.encode());
    }
  }

  private void report(ServedCall call, byte[] body, HeldMemory held) throws IOException {
    Report report = Report.decode(body);
    requireCluster(report.clusterId());
    call.caller().require(report.clusterId(), Role.BROKER, report.brokerId());
    replicas.onReport(report);
    call.respond(); // releases the memory, and sends nothing
  }

  private static void respond(ServedCall call, Object header, List<ByteBuffer> batches) {
    send(call, ByteBuffer.wrap(BinaryFrame.head(header)), batches);
  }

  private static void send(ServedCall call, ByteBuffer head, List<ByteBuffer> batches) {
    ByteBuffer[] body = new ByteBuffer[batches.size() + 1];
    body[0] = head;
    for (int i = 1; i < body.length; i++) {
      body[i] = batches.get(i - 1);
    }
    call.respond(body);
  }

  private static <T> T json(byte[] body, Class<T> type) {
    try {
      return WireJson.read(body, type);
    } catch (IOException e) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "body is not a " + type.getSimpleName() + ": " + e.getMessage());
    }
  }

  private void append(ServedCall call, byte[] body, HeldMemory held) {
    ForwardedAppend append = new ForwardedAppend(call, body, streams.eventLoop());
    requireCluster(append.clusterId());
    append.serve(replicas, authorizer, held);
  }

  private void appendGuarded(ServedCall call, byte[] body, HeldMemory held) {
    ForwardedGuardedAppend append = new ForwardedGuardedAppend(call, body, streams.eventLoop());
    requireCluster(append.clusterId());
    append.serve(replicas, authorizer, held);
  }

  private void read(ServedCall call, byte[] body, HeldMemory held) {
    ForwardReadRequest read = json(body, ForwardReadRequest.class);
    requireCluster(read.clusterId());
    if (read.partition() < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "partition " + read.partition() + " is negative");
    }
    if (read.group() != null) {
      embedded.serve(call, read, body.length, held);
      return;
    }
    ForwardReadRequest.Many many = read.many();
    int maxBytes = many == null ? read.maxBytes() : many.maxBytes();
    authorizer.require(read.clients(), maxBytes > 1 ? AclOperation.READ : AclOperation.DESCRIBE, read.topicId());
    Isolation isolation = read.uncommitted() ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED;
    if (many != null) {
      readMany(call, read.topicId(), many, isolation, held);
      return;
    }
    switch (await(
        replicas.read(new TopicIdPartition(read.topicId(), read.partition()), OffsetSpec.ofWire(read.offset()),
            isolation,
            read.maxBytes(), read.minBytes(), read.maxWaitMs(), held))) {
      case ReadOutcome.Failed(ErrorCode code, String message) -> call.reject(code, message);
      case ReadOutcome.Ok(long start, ByteBuffer batches, long hw, long stable, long logStart, int epoch) ->
          respond(call,
              new ForwardReadResponse(start, hw, logStart, epoch, batches.remaining(), stable == hw ? null : stable),
              List.of(batches));
    }
  }

  private void readMany(ServedCall call, UUID topicId, ForwardReadRequest.Many many, Isolation isolation,
      HeldMemory held) {
    List<ReadPosition> positions = many.positions().stream()
        .map(one -> new ReadPosition(one.partition(), OffsetSpec.ofWire(one.offset()))).toList();
    if (many.newsWithinMs() > 0) {
      replicas.awaitRecords(topicId, positions, isolation, many.newsWithinMs())
          .thenRun(() -> respond(call, new ForwardReadManyResponse(List.of()), List.of()));
      return;
    }
    List<ForwardReadManyResponse.Part> parts = new ArrayList<>();
    List<ByteBuffer> batches = new ArrayList<>();
    for (ReadOutcome outcome : await(replicas.readMany(topicId, positions, isolation, many.maxBytes(), held))) {
      parts.add(switch (outcome) {
        case ReadOutcome.Failed(ErrorCode code, String message) ->
            new ForwardReadManyResponse.Part(code, message, -1, -1, -1, -1, 0, null);
        case ReadOutcome.Ok(long start, ByteBuffer found, long hw, long stable, long logStart, int epoch) -> {
          batches.add(found);
          yield new ForwardReadManyResponse.Part(null, null, start, hw, logStart, epoch, found.remaining(),
              stable == hw ? null : stable);
        }
      });
    }
    respond(call, new ForwardReadManyResponse(parts), batches);
  }

  private void deleteRecords(ServedCall call, byte[] body, HeldMemory held) {
    DeleteRecordsRequest delete = json(body, DeleteRecordsRequest.class);
    requireCluster(delete.clusterId());
    authorizer.require(delete.clients(), AclOperation.DELETE, delete.topicId());
    if (delete.partition() < 0 || delete.offset() < ForwardReadRequest.LATEST) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "cannot delete records up to offset " + delete.offset() + " in partition "
              + delete.partition());
    }
    long start = replicas.deleteRecords(new TopicIdPartition(delete.topicId(), delete.partition()), delete.offset());
    call.respond(ByteBuffer.wrap(WireJson.write(new DeleteRecordsResponse(start))));
  }

  private void status(HttpServletRequest request, HttpServletResponse response) throws IOException {
    InternalExchange.reply(response, replicas.status(Boolean.parseBoolean(request.getParameter("digest"))));
  }

  private void logEnds(HttpServletRequest request, HttpServletResponse response) throws IOException {
    LogEndsRequest query = InternalExchange.json(request, MAX_JSON_BYTES, LogEndsRequest.class);
    requireCluster(query.clusterId());
    InternalExchange.reply(response, replicas.logEnds(query.topicIds()));
  }

  private void probe(ServedCall call, byte[] body, HeldMemory held) {
    if (!ByteBuffer.wrap(body).equals(ReplicaCalls.probeBody(session.brokerId()))) {
      throw ErrorCode.UNKNOWN_BROKER.exception("the address belongs to broker " + session.brokerId());
    }
    call.respond(ByteBuffer.wrap(body));
  }

  private void verifyIdentity(HttpServletRequest request, HttpServletResponse response) throws IOException {
    BrokerIdentity expected = InternalExchange.json(request, SMALL_BODY_BYTES, BrokerIdentity.class);
    requireCluster(expected.clusterId());
    if (expected.brokerId() != session.brokerId() || expected.brokerEpoch() != session.brokerEpoch()) {
      throw ErrorCode.INVALID_REQUEST.exception(
          "the address belongs to broker " + session.brokerId() + " with epoch " + session.brokerEpoch());
    }
    InternalExchange.reply(response, expected);
  }

  private void requireCluster(String clusterId) {
    if (!session.clusterId().equals(clusterId)) {
      throw new OttlaException(ErrorCode.INVALID_CLUSTER_ID,
          "this broker belongs to cluster " + session.clusterId() + ", not " + clusterId);
    }
  }

  private static <T> T await(CompletableFuture<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "this broker is stopping");
    } catch (java.util.concurrent.ExecutionException e) {
      throw new IllegalStateException("a read must report failure as an outcome, but it threw an exception", e);
    }
  }
}
