package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorCodec;
import io.ottla.broker.coordinator.CoordinatorEndpoint;
import io.ottla.broker.security.Action;
import io.ottla.broker.transaction.LogEndCalls.Request;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The protocol for {@link LogEndCalls} to another broker. A request is its own envelope. */
public final class LogEndCallCodec implements CoordinatorCodec<Request, Request> {
  private static final LogEndCallCodec INSTANCE = new LogEndCallCodec();
  private static final int MAX_REQUEST_BYTES = 8 * 1024 * 1024;

  private LogEndCallCodec() {
  }

  /** Returns a remote proxy for the partition leaders on another broker. */
  public static LogEndCalls remote(CoordinatorClient client) {
    return (partitions, timeoutMs) -> client.send(INSTANCE, new Request(client.clusterId(), partitions), timeoutMs,
        MemoryUse.FORWARDED_READ);
  }

  /** Returns the route to this broker's partitions. */
  public static Consumer<StreamServer> routes(LogEndCalls local, CoordinatorEndpoint.Context context) {
    return server -> new CoordinatorEndpoint<>(INSTANCE, (call, _) -> local.read(call.partitions(), 0), context)
        .addTo(server, MemoryUse.FORWARDED_READ, MAX_REQUEST_BYTES);
  }

  @Override
  public int route() {
    return ReplicaCalls.LOG_ENDS;
  }

  @Override
  public Class<Request> envelopeType() {
    return Request.class;
  }

  @Override
  public Request wrap(Forwarded<Request> forwarded) {
    return forwarded.request();
  }

  @Override
  public Forwarded<Request> unwrap(Request request) {
    return new Forwarded<>(request.clusterId(), null, request);
  }

  @Override
  public List<Action> actions(Request request, MetadataImage image) {
    return List.of(); // the sending broker has authorized the client
  }

  @Override
  public Object readResponse(Request request, byte[] body, HeldMemory memory) throws IOException {
    return WireJson.read(body, LogEndCalls.Ends.class);
  }
}
