package io.ottla.broker.partition;

import io.ottla.common.process.NodeThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A reader of several partitions that waits until one of them has more. */
public final class DelayedNews extends DelayedAnswer<Boolean> {
  private DelayedNews(Purgatory purgatory) {
    super(purgatory);
    purgatory.countRead(answer());
  }

  /**
   * Waits without a thread until a partition has committed more, or is led elsewhere.
   *
   * @param ends the high watermarks that the reader knows
   * @return null when too many wait already
   */
  public static @Nullable CompletableFuture<Boolean> await(Map<Partition, Long> ends, long maxWaitMs,
      Purgatory purgatory) {
    if (!purgatory.admit()) {
      return null;
    }
    DelayedNews news = new DelayedNews(purgatory);
    List<Partition> waitingAt = new ArrayList<>(ends.size());
    ends.forEach((partition, end) -> {
      if (partition.await(news, end)) {
        waitingAt.add(partition);
      }
    });
    news.expireAfter(maxWaitMs, news::tell);
    news.answer().thenRun(() -> NodeThreads.startVirtual("ottla-read",
        () -> waitingAt.forEach(partition -> partition.remove(news))));
    return news.answer();
  }

  /** It is time to look again. Not under a partition's lock. */
  void tell() {
    answer(true);
  }
}
