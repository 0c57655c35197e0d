package io.ottla.broker.http.api;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Lets only so many requests begin at a time. The server's buffers for a request exist before anything can refuse it,
 * and without a limit they would fill the heap when every connection sends one. Those that wait here take next to
 * nothing. Any thread.
 */
public final class RequestGate implements Executor {
  private static final ThreadLocal<@Nullable Runnable> PLACE = new ThreadLocal<>();

  private final Executor threads;
  private final Semaphore places;

  /**
   * @param threads run the requests, as many at a time as there are
   * @param places requests at a time of which the broker's {@link io.ottla.common.memory.MemoryBudget} does not know
   *     yet
   */
  public RequestGate(Executor threads, int places) {
    this.threads = threads;
    this.places = new Semaphore(places);
  }

  @Override
  public void execute(Runnable request) {
    threads.execute(() -> {
      places.acquireUninterruptibly();
      PLACE.set(places::release);
      try {
        request.run();
      } finally {
        admitted();
      }
    });
  }

  /** From now on the request of this thread is counted elsewhere. */
  static void admitted() {
    Runnable place = PLACE.get();
    if (place != null) {
      PLACE.set(null);
      place.run();
    }
  }
}
