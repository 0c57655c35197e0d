package io.ottla.broker.http.outbound;

import io.ottla.broker.runtime.LeaderFetchCalls;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.wire.replica.BinaryHeaders;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.FetchResponse;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends follower fetches to the partition leaders, without a circuit breaker or retries. This class is thread-safe. */
public final class PeerFetchCalls implements LeaderFetchCalls {
  private final StreamLoop peers;

  public PeerFetchCalls(StreamLoop peers) {
    this.peers = peers;
  }

  @Override
  public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
    // The event loop reads the first fetcher's responses itself, which saves a thread switch for each small write.
    StreamClient client = request.fetcher() == 0 ? peers.to(leader) : peers.dedicated(leader, request.fetcher());
    CompletableFuture<PeerResponse> call = client.call(ReplicaCalls.FETCH, timeout, HeldMemory.unlimited(),
        BinaryHeaders.write(request));
    CompletableFuture<Reply> reply = call.thenApply(PeerFetchCalls::reply);
    reply.whenComplete((value, failure) -> {
      if (reply.isCancelled()) {
        call.cancel(false);
      }
    });
    return reply;
  }

  private static Reply reply(PeerResponse response) {
    if (!response.ok()) {
      throw new OttlaException(response.error().code(), response.error().message());
    }
    try {
      BinaryHeaders.WithBatches<FetchResponse> parsed = BinaryHeaders.fetchResponse(response.body());
      return new Reply(parsed.header(), parsed.batches());
    } catch (IOException e) {
      throw new CompletionException("the leader's response is not a valid fetch response", e);
    }
  }
}
