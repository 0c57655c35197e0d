package io.ottla.broker.registry;

import io.ottla.common.error.ErrorCode;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A weighted semaphore that bounds the CPU and the temporary memory of parsing and comparing schemas. Two tasks run
 * concurrently, and a large task runs alone. Thread-safe, but not reentrant.
 */
final class ParserPermits {
  private static final int PERMITS = 2;
  private static final int LARGE_CHARACTERS = 256 * 1024;
  private static final int MAX_WAIT_SECONDS = 10;

  private final Semaphore permits = new Semaphore(PERMITS, true);

  /**
   * @param characters the length of the texts that the task reads
   * @throws OttlaException BUSY if no permit becomes free in time
   */
  <T> T run(long characters, Supplier<T> task) {
    int needed = characters > LARGE_CHARACTERS ? PERMITS : 1;
    if (!acquire(needed)) {
      throw ErrorCode.BUSY.exception("This broker is parsing too many schemas. Retry the request.");
    }
    try {
      return task.get();
    } finally {
      permits.release(needed);
    }
  }

  private boolean acquire(int needed) {
    try {
      return permits.tryAcquire(needed, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
