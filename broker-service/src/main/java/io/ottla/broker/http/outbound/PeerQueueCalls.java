package io.ottla.broker.http.outbound;

import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCalls;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Caller;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A remote proxy for the queue coordinators on another broker. Thread-safe.
 *
 * @param clients the clients on whose behalf the request is forwarded, for the peer to authorize; null if none
 */
public record PeerQueueCalls(StreamClient peer, String clusterId,
    @Nullable List<Caller> clients) implements QueueCalls {
  @Override
  public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
    ByteBuffer request = ByteBuffer.wrap(WireJson.write(new QueueCallCodec.Request(clusterId, clients, call)));
    return peer.call(ReplicaCalls.QUEUE, Duration.ofMillis(timeoutMs), memory, request).handle((response, failure) -> {
      try {
        return QueueCallCodec.readResponse(call, CoordinatorResponses.body(response, failure));
      } catch (IOException e) {
        throw ErrorCode.INDETERMINATE.exception("The response from the queue's coordinator cannot be parsed.");
      }
    });
  }
}
