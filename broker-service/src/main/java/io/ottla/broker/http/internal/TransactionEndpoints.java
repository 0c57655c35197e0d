package io.ottla.broker.http.internal;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.TransactionCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The internal endpoints for the requests to this broker's transaction coordinators, and for the markers of other
 * coordinators. The sending broker has authorized the client.
 */
public record TransactionEndpoints(TransactionCalls coordinators, MarkerCalls markers, BrokerView view) {
  private static final int MAX_REQUEST_BYTES = 2 * 1024 * 1024;

  public void addTo(StreamServer server) {
    server.route(ReplicaCalls.TRANSACTION, MemoryUse.FORWARDED_PRODUCE, MAX_REQUEST_BYTES, this::serve);
    server.route(ReplicaCalls.MARKERS, MemoryUse.FORWARDED_PRODUCE, MAX_REQUEST_BYTES, this::writeMarkers);
  }

  private void serve(ServedCall call, byte[] body, HeldMemory held) throws IOException {
    TransactionCalls.Request request = WireJson.read(body, TransactionCalls.Request.class);
    requireCluster(request.clusterId());
    byte[] response = WireJson.write(Futures.result(coordinators.call(request.call(), 0)));
    held.holdAnyway(response.length);
    call.respond(ByteBuffer.wrap(response));
  }

  private void writeMarkers(ServedCall call, byte[] body, HeldMemory held) throws IOException {
    MarkerCalls.Request request = WireJson.read(body, MarkerCalls.Request.class);
    requireCluster(request.clusterId());
    markers.write(request.id(), request.marker(), request.partitions(), request.timeoutMs())
        .thenAccept(written -> call.respond(ByteBuffer.wrap(WireJson.write(written))));
  }

  private void requireCluster(String clusterId) {
    if (!view.clusterId().equals(clusterId)) {
      throw ErrorCode.INVALID_CLUSTER_ID
          .exception("this broker belongs to cluster " + view.clusterId() + ", not " + clusterId);
    }
  }
}
