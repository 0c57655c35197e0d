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
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.ReplicaCalls;
import io.ottla.common.wire.replica.Report;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the fetches, pushes and reports of followers, without a circuit breaker or retries. Thread-safe. */
public final class PeerFetchCalls implements LeaderFetchCalls {
  private static final Logger LOG = LoggerFactory.getLogger(PeerFetchCalls.class);

  private final StreamLoop peers;

  public PeerFetchCalls(StreamLoop peers) {
    this.peers = peers;
  }

  @Override
  public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
    CompletableFuture<PeerResponse> call = client(leader, request.fetcher()).call(ReplicaCalls.FETCH, timeout,
        HeldMemory.unlimited(), BinaryHeaders.write(request));
    CompletableFuture<Reply> reply = call.thenApply(PeerFetchCalls::reply);
    reply.whenComplete((value, failure) -> {
      if (reply.isCancelled()) {
        call.cancel(false);
      }
    });
    return reply;
  }

  @Override
  public void receivePushes(Consumer<Push> receiver) {
    peers.receivePushes(body -> {
      try {
        receiver.accept(Push.decode(body));
      } catch (IOException e) {
        LOG.error("event=push_malformed reason=\"{}\"", e.getMessage());
      }
    });
  }

  @Override
  public void report(Endpoint leader, int fetcher, Report report) {
    client(leader, fetcher).sendOneWay(ReplicaCalls.REPORT, report.encode());
  }

  /** The event loop reads the first fetcher's connection itself, which saves a thread switch for each small write. */
  private StreamClient client(Endpoint leader, int fetcher) {
    return fetcher == 0 ? peers.to(leader) : peers.dedicated(leader, fetcher);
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
