package io.ottla.broker.http.internal;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCalls;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The internal endpoint for the queue requests that other brokers forward. Each runs on its own virtual thread. */
public record QueueEndpoint(QueueCalls queues, BrokerView view, ForwardedAuthorizer authorizer, MemoryBudget budget) {
  private static final int MAX_REQUEST_BYTES = 1024 * 1024;
  /** The memory of a waiting request, which is mostly its thread's stack. */
  private static final int WAITING_BYTES = 8 * 1024;
  private static final long MAX_WAIT_MS = Duration.ofDays(1).toMillis();

  public void addTo(StreamServer server) {
    server.route(ReplicaCalls.QUEUE, MemoryUse.FORWARDED_READ, MAX_REQUEST_BYTES, this::serve);
  }

  private void serve(ServedCall call, byte[] body, HeldMemory held) throws IOException {
    QueueCallCodec.Request request = WireJson.read(body, QueueCallCodec.Request.class);
    if (!view.clusterId().equals(request.clusterId())) {
      throw ErrorCode.INVALID_CLUSTER_ID
          .exception("this broker belongs to cluster " + view.clusterId() + ", not " + request.clusterId());
    }
    authorizer.require(request.clients(), request.call());
    byte[] response;
    // A waiting worker counts as a client's read, so that it leaves the coordinator the memory to serve it.
    boolean waits = request.call() instanceof QueueCall.Receive receive && receive.waitMs() > 0;
    try (HeldMemory thread = budget.open(waits ? MemoryUse.READ : MemoryUse.FORWARDED_READ)) {
      held.hold(0);
      thread.hold(WAITING_BYTES + (long) body.length);
      CompletableFuture<?> result = queues.call(request.call(), 0, held);
      Futures.await(result, MAX_WAIT_MS);
      response = QueueCallCodec.writeResponse(Futures.result(result));
    }
    held.holdAnyway(response.length); // the records were charged when they were read
    call.respond(ByteBuffer.wrap(response));
  }
}
