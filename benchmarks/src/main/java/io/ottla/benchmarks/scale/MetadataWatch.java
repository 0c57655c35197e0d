package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.benchmarks.cluster.Wait;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.broker.MetadataFetchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replays the committed metadata log from the first entry, as a broker does, and lets callers wait until the image
 * satisfies a condition. It runs on its own thread.
 */
final class MetadataWatch implements AutoCloseable {
  private static final int PAGE_BYTES = 4 << 20;
  private static final int WAIT_MS = 500;
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final List<String> urls;
  private final Thread thread = Thread.ofPlatform().name("metadata").daemon().unstarted(this::run);
  private volatile boolean stopping;
  private MetadataImage image = MetadataImage.EMPTY;
  private long appliedAtNanos;
  private @Nullable RuntimeException failure;

  /** An image that satisfies the awaited condition, and the time at which it was applied. */
  record Seen(MetadataImage image, long atNanos) {}

  MetadataWatch(List<String> urls) {
    this.urls = List.copyOf(urls);
    thread.start();
  }

  private void run() {
    try {
      for (int source = 0; !stopping;) {
        source += round(urls.get(source % urls.size())) ? 0 : 1;
      }
    } catch (RuntimeException e) {
      synchronized (this) {
        failure = e;
        notifyAll();
      }
    }
  }

  /** Fetches and applies one page of entries. Returns false if the next fetch should go to another controller. */
  private boolean round(String url) {
    String query = "/cluster/v1/metadata?fromIndex=" + (image().index() + 1) + "&maxBytes=" + PAGE_BYTES + "&maxWaitMs="
        + WAIT_MS;
    try {
      HttpConnection.Response response = HttpConnection.once("GET", url + query, "", LIMIT);
      if (response.status() != 200) {
        Wait.millis(20);
        return false;
      }
      MetadataFetchResponse page = WireJson.read(response.body(),
          MetadataFetchResponse.class);
      page.entries().forEach(this::apply);
      return true;
    } catch (IOException e) {
      Wait.millis(20);
      return false;
    }
  }

  private synchronized void apply(MetadataFetchResponse.Entry entry) {
    if (entry.index() != image.index() + 1) {
      throw new BenchmarkFailure("entry " + entry.index() + " of the metadata follows " + image.index());
    }
    image = MetadataDelta.of(image, entry.index(), entry.term(), MetadataJson.decode(WireJson.write(entry.records())))
        .image();
    appliedAtNanos = System.nanoTime();
    notifyAll();
  }

  /** Returns the image of all committed entries that have been fetched. */
  synchronized MetadataImage image() {
    return image;
  }

  /** Waits until the metadata image satisfies {@code wanted}. Intermediate images may be skipped without a check. */
  synchronized Seen await(String what, Predicate<MetadataImage> wanted, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!wanted.test(image)) {
      if (failure != null) {
        throw failure;
      }
      long leftMs = (deadline - System.nanoTime()) / 1_000_000;
      if (leftMs <= 0) {
        throw new BenchmarkFailure("timed out after " + limit.toSeconds() + " s waiting for: " + what + "; " + image);
      }
      try {
        wait(leftMs);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new BenchmarkFailure("interrupted", e);
      }
    }
    return new Seen(image, appliedAtNanos);
  }

  @Override
  public void close() {
    stopping = true;
  }
}
