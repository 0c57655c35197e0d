package io.ottla.broker.coordinator;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the {@link CoordinatorEndpoint} of another broker, without retries. The futures fail with an
 * {@link OttlaException}, and their callbacks must be short. Thread-safe.
 *
 * @param clients the clients on whose behalf requests are forwarded, for the peer to authorize; null if none
 */
public record CoordinatorClient(StreamClient peer, String clusterId, @Nullable List<Caller> clients,
    MemoryBudget budget) {

  /** Sends a request, and charges its response to the budget while it is received and parsed. */
  public <R, A> CompletableFuture<A> send(CoordinatorCodec<?, R> codec, R request, long timeoutMs, MemoryUse use) {
    HeldMemory memory = budget.open(use);
    CompletableFuture<A> response = send(codec, request, timeoutMs, memory);
    response.whenComplete((_, _) -> memory.close());
    return response;
  }

  /** Sends a request, and charges its response to a reservation of the caller. */
  @SuppressWarnings("unchecked") // the codec returns the type that the request declares
  public <R, A> CompletableFuture<A> send(CoordinatorCodec<?, R> codec, R request, long timeoutMs, HeldMemory memory) {
    byte[] body = WireJson.write(codec.wrap(new CoordinatorCodec.Forwarded<>(clusterId, clients, request)));
    return peer.call(codec.route(), Duration.ofMillis(timeoutMs), memory, ByteBuffer.wrap(body))
        .handle((response, failure) -> {
          if (response == null) {
            throw noResponse(failure, codec.isRejectedWithoutMemory(request));
          }
          if (!response.ok()) {
            var error = response.error();
            throw error.code().exception(error.message());
          }
          try {
            return (A) codec.readResponse(request, response.body(), memory);
          } catch (IOException e) {
            throw ErrorCode.INDETERMINATE.exception("The response from the coordinator cannot be parsed.");
          }
        });
  }

  private static OttlaException noResponse(@Nullable Throwable failure, boolean isRejectedWithoutMemory) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof OttlaException busy && busy.code() == ErrorCode.BUSY) {
        return isRejectedWithoutMemory ? busy
            : ErrorCode.INDETERMINATE.exception("This broker has no memory for the coordinator's response.");
      }
      if (cause instanceof PeerException unsent && !unsent.mayHaveBeenSent()) {
        return ErrorCode.LEADER_NOT_AVAILABLE.exception("The coordinator cannot be reached.");
      }
    }
    return ErrorCode.INDETERMINATE.exception("The response from the coordinator was lost.");
  }
}
