package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorCodec;
import io.ottla.broker.security.Action;
import io.ottla.broker.transaction.MarkerCalls.Request;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.util.List;

/** The protocol for the markers that a coordinator sends to another broker. A request is its own envelope. */
public final class MarkerCallCodec implements CoordinatorCodec<Request, Request> {
  public static final MarkerCallCodec INSTANCE = new MarkerCallCodec();

  private MarkerCallCodec() {
  }

  /** Returns a remote proxy for the partition leaders on another broker. */
  public static MarkerCalls remote(CoordinatorClient client) {
    return (id, marker, partitions, timeoutMs) -> client.send(INSTANCE,
        new Request(client.clusterId(), marker, partitions, timeoutMs, id), timeoutMs, MemoryUse.FORWARDED_READ);
  }

  @Override
  public int route() {
    return ReplicaCalls.MARKERS;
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
    return List.of(); // a coordinator sends markers as the broker itself
  }

  @Override
  public Object readResponse(Request request, byte[] body, HeldMemory memory) throws IOException {
    return WireJson.read(body, MarkerCalls.Written.class);
  }
}
