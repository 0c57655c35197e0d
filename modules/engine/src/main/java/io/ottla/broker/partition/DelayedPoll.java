package io.ottla.broker.partition;

import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A delayed operation that waits until any of several partitions has new committed records. */
public final class DelayedPoll extends DelayedOperation<Boolean> {
  private final Isolation isolation;

  DelayedPoll(Purgatory purgatory, Isolation isolation) {
    super(purgatory);
    this.isolation = isolation;
    purgatory.countRead(result());
  }

  /**
   * Waits asynchronously until one of the partitions has new committed records or this broker no longer serves it.
   *
   * @param ends the end of the readable offsets that the consumer last saw for each partition
   * @return a future that completes when the wait ends, or null if the purgatory is full
   */
  public static @Nullable CompletableFuture<Boolean> await(Map<ConsumerReads, Long> ends, Isolation isolation,
      long maxWaitMs,
      Purgatory purgatory) {
    if (!purgatory.admit()) {
      return null;
    }
    DelayedPoll poll = new DelayedPoll(purgatory, isolation);
    List<ConsumerReads> waitingAt = new ArrayList<>(ends.size());
    ends.forEach((partition, end) -> {
      if (partition.await(poll, end)) {
        waitingAt.add(partition);
      }
    });
    poll.expireAfter(maxWaitMs, poll::wake);
    poll.result().thenRun(() -> NodeThreads.startVirtual("ottla-read",
        () -> waitingAt.forEach(partition -> partition.remove(poll))));
    return poll.result();
  }

  Isolation isolation() {
    return isolation;
  }

  /** Ends the wait, so that the consumer reads again. Must not be called under a partition's lock. */
  void wake() {
    complete(true);
  }
}
