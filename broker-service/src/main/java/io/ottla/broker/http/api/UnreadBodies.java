package io.ottla.broker.http.api;

import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Implements a lingering close: discards the rest of a request body after the response has been sent. Closing a
 * connection with unread data would reset it, and the client could lose the response.
 *
 * <p>The memory budget does not count the server's buffers during a drain, so concurrent drains are limited. A fixed
 * number of them may take 30 seconds, the same number may take one second, and the server disconnects all further
 * clients. This class is thread-safe.
 */
final class UnreadBodies {
  /** The long drains and the short drains may each use memory equal to one eighth of the memory budget. */
  private static final int SHARE = 8;
  private static final int LONG_MS = 30_000;
  private static final int SHORT_MS = 1_000;
  private static final int SMALL_BODY_BYTES = 256 * 1024;
  /** All requests share this buffer, which is never read. */
  private static final byte[] DISCARDED = new byte[64 * 1024];

  private final Semaphore longDrains;
  private final Semaphore shortDrains;
  private final LongSupplier nanoTime;

  UnreadBodies(long budgetBytes, LongSupplier nanoTime) {
    int permits = Math.clamp(budgetBytes / SHARE / MemoryBudget.REQUEST_BYTES, 1, 10_000);
    this.longDrains = new Semaphore(permits);
    this.shortDrains = new Semaphore(permits);
    this.nanoTime = nanoTime;
  }

  /** Returns whether the client is still sending the body. Returns false for a client that waits for 100 Continue. */
  static boolean isPending(HttpServletRequest request) throws IOException {
    boolean hasBody = request.getContentLengthLong() > 0 || request.getHeader("Transfer-Encoding") != null;
    boolean waits = request.getHeader("Expect") != null && request.getAttribute(BodyReader.STARTED) == null;
    return hasBody && !waits && !request.getInputStream().isFinished();
  }

  /**
   * Discards a small body before the response is sent, because Tomcat closes the connection after a response to a
   * request whose body is unread.
   */
  void drainBeforeResponse(HttpServletRequest request) throws IOException {
    long length = request.getContentLengthLong();
    if (length > 0 && length <= SMALL_BODY_BYTES && isPending(request)) {
      tryDrain(request, longDrains, LONG_MS);
    }
  }

  /** Sends the response and discards the rest of the body. */
  void drain(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.flushBuffer();
    if (!tryDrain(request, longDrains, LONG_MS)) {
      tryDrain(request, shortDrains, SHORT_MS);
    }
  }

  private boolean tryDrain(HttpServletRequest request, Semaphore permits, int maxMs) {
    if (!permits.tryAcquire()) {
      return false;
    }
    try {
      long endNanos = nanoTime.getAsLong() + maxMs * 1_000_000L;
      AnyHostProtocol.setReadTimeout(request, maxMs);
      while (request.getInputStream().read(DISCARDED) >= 0 && nanoTime.getAsLong() < endNanos) {
        Thread.yield(); // give priority to admitted requests
      }
    } catch (IOException e) {
      // The client has disconnected or stopped sending.
    } finally {
      permits.release();
    }
    return true;
  }
}
