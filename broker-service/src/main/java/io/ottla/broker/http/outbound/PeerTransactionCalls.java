package io.ottla.broker.http.outbound;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionCalls;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.WriteStart;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.record.TransactionMarker;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A remote proxy for the transaction coordinators and the partition leaders on another broker. Thread-safe. */
public record PeerTransactionCalls(StreamClient peer, String clusterId,
    MemoryBudget budget) implements TransactionCalls, MarkerCalls {

  @Override
  @SuppressWarnings("unchecked") // each case has the type that its request declares
  public <A> CompletableFuture<A> call(TransactionCall<A> call, long timeoutMs) {
    Class<?> type = switch (call) {
      case TransactionCall.Init _,TransactionCall.End _ -> Producer.class;
      case TransactionCall.Join _ -> Long.class;
      case TransactionCall.BeginWrite _ -> WriteStart.class;
      case TransactionCall.EndWrite _,TransactionCall.Abort _ -> Boolean.class;
      case TransactionCall.Describe _ -> TransactionDescription.class;
      case TransactionCall.ListAll _ -> TransactionCall.Listing.class;
    };
    return send(ReplicaCalls.TRANSACTION, new TransactionCalls.Request(clusterId, call), (Class<A>) type, timeoutMs);
  }

  @Override
  public CompletableFuture<Written> write(@Nullable String id, TransactionMarker marker,
      List<TopicIdPartition> partitions, long timeoutMs) {
    return send(ReplicaCalls.MARKERS, new MarkerCalls.Request(clusterId, marker, partitions, timeoutMs, id),
        Written.class,
        timeoutMs);
  }

  private <A> CompletableFuture<A> send(int kind, Object request, Class<A> type, long timeoutMs) {
    HeldMemory memory = budget.open(MemoryUse.FORWARDED_READ);
    return peer.call(kind, Duration.ofMillis(timeoutMs), memory, ByteBuffer.wrap(WireJson.write(request)))
        .handle((response, failure) -> {
          try (memory) {
            if (failure != null && CoordinatorResponses.noResponse(failure).code() == ErrorCode.BUSY) {
              // There was no memory for the response, but the request may have taken effect.
              throw ErrorCode.INDETERMINATE.exception("This broker has no memory for the coordinator's response.");
            }
            return WireJson.read(CoordinatorResponses.body(response, failure), type);
          } catch (IOException e) {
            throw ErrorCode.INDETERMINATE.exception("The response from the transaction coordinator cannot be parsed.");
          }
        });
  }
}
