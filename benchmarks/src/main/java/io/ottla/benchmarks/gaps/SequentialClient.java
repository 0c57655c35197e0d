package io.ottla.benchmarks.gaps;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A closed-loop client that sends one request at a time on its own thread and times each acknowledgement. */
public final class SequentialClient implements AutoCloseable {
  /** Sends one request. An {@link IOException} counts as a request that was not acknowledged. */
  public interface Call {
    /** Returns whether the request was acknowledged. The number increases with every call. */
    boolean send(int number) throws IOException;
  }

  private static final long RETRY_PAUSE_MS = 5;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(40);

  private final AckTimeline timeline = new AckTimeline();
  private final Thread thread;
  private volatile boolean stopping;
  private volatile @Nullable RuntimeException failure;

  /** Starts the client's thread, which sends the next request immediately after each acknowledgement. */
  public SequentialClient(String name, Call call) {
    thread = Thread.ofPlatform().name(name).daemon().start(() -> {
      try {
        run(call);
      } catch (RuntimeException e) {
        failure = e;
      }
    });
  }

  private void run(Call call) {
    for (int number = 0; !stopping; number++) {
      if (isAcknowledged(call, number)) {
        timeline.acknowledged(System.nanoTime());
      } else {
        Wait.millis(RETRY_PAUSE_MS);
      }
    }
  }

  private static boolean isAcknowledged(Call call, int number) {
    try {
      return call.send(number);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the timeline, which the client's thread continues to update. */
  public AckTimeline timeline() {
    return timeline;
  }

  /** Waits until the given number of acknowledgements has been received after {@code afterNanos}. */
  public void await(int acknowledgements, long afterNanos, long limitSeconds) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(limitSeconds);
    while (timeline.countAfter(afterNanos) < acknowledgements) {
      RuntimeException failed = failure;
      if (failed != null) {
        throw failed;
      }
      if (System.nanoTime() > deadline) {
        throw new BenchmarkFailure("The client " + thread.getName() + " received fewer than " + acknowledgements
            + " acknowledgements within " + limitSeconds + " s.");
      }
      Wait.millis(5);
    }
  }

  /** Stops the client after the request in progress has completed. */
  @Override
  public void close() {
    stopping = true;
    try {
      if (!thread.join(STOP_TIMEOUT)) {
        throw new BenchmarkFailure("a client did not stop within " + STOP_TIMEOUT.toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
