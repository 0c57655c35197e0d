package io.ottla.broker.coordinator;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.ForwardedAuthorizer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.stream.ServedCall;
import io.ottla.common.stream.StreamServer;
import io.ottla.common.wire.WireJson;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests that other brokers forward to one feature's coordinators on this broker. A request is decoded,
 * authorized and started on its own virtual thread, and needs no thread while it waits for its result. Thread-safe.
 *
 * @param <E> the envelope of a request
 * @param <R> the feature's requests
 * @param coordinators executes a request, and can charge the result to the request's memory
 */
public record CoordinatorEndpoint<E, R>(CoordinatorCodec<E, R> codec,
    BiFunction<R, HeldMemory, CompletableFuture<?>> coordinators, Context context) {
  /** The thread that commits a result must not serialize it, because other requests wait for that thread. */
  private static final Executor RESPONDERS = task -> NodeThreads.startVirtual("ottla-coordinator-response", task);

  /** The services that the endpoints of all features use. */
  public record Context(BrokerView view, ForwardedAuthorizer authorizer, MemoryBudget budget) {}

  /** Registers the codec's route. */
  public void addTo(StreamServer server, MemoryUse use, int maxRequestBytes) {
    server.route(codec.route(), use, maxRequestBytes,
        (call, body, held) -> serve(call, WireJson.read(body, codec.envelopeType()), body.length, held));
  }

  /**
   * Executes a request, and responds when it completes. It may block briefly.
   *
   * @param held the request's reservation, which is closed when the response has been sent
   */
  public void serve(ServedCall call, E envelope, int bodyBytes, HeldMemory held) {
    CoordinatorCodec.Forwarded<R> forwarded = codec.unwrap(envelope);
    R request = forwarded.request();
    String clusterId = context.view().clusterId();
    if (!clusterId.equals(forwarded.clusterId())) {
      throw ErrorCode.INVALID_CLUSTER_ID
          .exception("this broker belongs to cluster " + clusterId + ", not " + forwarded.clusterId());
    }
    context.authorizer().require(forwarded.clients(), image -> codec.actions(request, image));
    HeldMemory waiting = codec.holdWhileWaiting(request, bodyBytes, held, context.budget());
    CompletableFuture<?> result;
    try {
      result = coordinators.apply(request, held);
    } catch (RuntimeException e) {
      release(waiting);
      throw e;
    }
    result.whenCompleteAsync((_, _) -> call.serve(() -> {
      byte[] response;
      try {
        response = codec.writeResponse(request, Futures.result(result), held);
      } finally {
        release(waiting);
      }
      held.holdAnyway(response.length); // large contents were charged when they were read or serialized
      call.respond(ByteBuffer.wrap(response));
    }), result.isDone() ? Runnable::run : RESPONDERS);
  }

  private static void release(@Nullable HeldMemory memory) {
    if (memory != null) {
      memory.close();
    }
  }
}
