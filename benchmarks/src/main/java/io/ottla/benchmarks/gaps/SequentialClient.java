package io.ottla.benchmarks.gaps;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A closed-loop client that sends one request at a time on its own thread and times each acknowledgement. */
public final class SequentialClient implements AutoCloseable {
  /** Sends a request and classifies the response. If it throws an exception, the outcome is unknown. */
  public interface Call {
    /** Sends the request with the given sequence number, which increases with every call. */
    Result send(int number) throws IOException;
  }

  public enum Outcome {
    /** The request took effect. */
    ACKNOWLEDGED,
    /** The request definitely had no effect and will have none. */
    REFUSED,
    /** The request may have taken effect, or may still do so. */
    UNKNOWN
  }

  /**
   * The classified response to a request.
   *
   * @param what the server's reason for not acknowledging the request, with names and numbers removed so that equal
   *     reasons can be counted together
   */
  public record Result(Outcome meaning, String what) {
    public static Result acknowledged() {
      return new Result(Outcome.ACKNOWLEDGED, "");
    }
  }

  private static final long REFUSED_PAUSE_MS = 5;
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
      Result result = result(call, number);
      switch (result.meaning()) {
        case ACKNOWLEDGED -> timeline.acknowledged(System.nanoTime());
        case REFUSED -> {
          timeline.refused(result.what());
          Api.pause(REFUSED_PAUSE_MS);
        }
        case UNKNOWN -> timeline.unknown(result.what());
      }
    }
  }

  private static Result result(Call call, int number) {
    try {
      return call.send(number);
    } catch (IOException e) {
      return new Result(Outcome.UNKNOWN, e.getClass().getSimpleName());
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
        throw new BenchmarkFailure(
            "fewer than " + acknowledgements + " acknowledgements within " + limitSeconds + " s; "
                + timeline.count() + " before, " + timeline.problems());
      }
      Api.pause(1);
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
