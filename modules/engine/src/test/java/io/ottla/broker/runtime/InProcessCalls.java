package io.ottla.broker.runtime;

import io.ottla.broker.partition.PushSink;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.wire.replica.FetchRequest;
import io.ottla.common.wire.replica.Push;
import io.ottla.common.wire.replica.Report;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Connects one follower with leaders in the same process. They push if the metadata has the level for it. */
class InProcessCalls implements LeaderFetchCalls {
  private final IntFunction<ReplicaManager> brokers;
  private volatile Consumer<Push> receiver = _ -> {};
  private final PushSink sink = (push, sent) -> {
    receiver.accept(push);
    sent.run();
  };

  InProcessCalls(IntFunction<ReplicaManager> brokers) {
    this.brokers = brokers;
  }

  private ReplicaManager at(Endpoint leader) {
    return brokers.apply(leader.port() - 9_000);
  }

  @Override
  public CompletableFuture<Reply> fetch(Endpoint leader, FetchRequest request, Duration timeout) {
    return CompletableFuture
        .supplyAsync(() -> at(leader).fetch(request, HeldMemory.unlimited(), sink), Thread::startVirtualThread)
        .thenCompose(response -> response).thenApply(reply -> {
          ByteBuffer records = ByteBuffer.allocate(reply.records().stream().mapToInt(ByteBuffer::remaining).sum());
          reply.records().forEach(one -> records.put(one.duplicate()));
          return new Reply(reply.header(), records.flip());
        });
  }

  @Override
  public void receivePushes(Consumer<Push> newReceiver) {
    receiver = newReceiver;
  }

  @Override
  public void report(Endpoint leader, int fetcher, Report report) {
    Thread.startVirtualThread(() -> at(leader).onReport(report));
  }
}
