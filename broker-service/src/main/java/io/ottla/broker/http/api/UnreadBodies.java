package io.ottla.broker.http.api;

import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * A lingering close: discards the rest of a body after the response, because closing a connection with unread data
 * resets it and the client could lose the response. The memory budget does not count the server's buffers meanwhile, so
 * only some clients get 30 seconds, as many get one second, and the server disconnects the others. Thread-safe.
 */
final class UnreadBodies {
  /** Each of the two groups may hold an eighth of the size of the memory budget. */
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

  /** Returns whether the client is still sending the body. A client that waits for 100 Continue is not. */
  static boolean isPending(HttpServletRequest request) throws IOException {
    boolean hasBody = request.getContentLengthLong() > 0 || request.getHeader("Transfer-Encoding") != null;
    boolean waits = request.getHeader("Expect") != null && request.getAttribute(BodyReader.STARTED) == null;
    return hasBody && !waits && !request.getInputStream().isFinished();
  }

  /** Discards a small body first, because Tomcat closes the connection after a response that precedes the body. */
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
        Thread.yield(); // admitted requests go first
      }
    } catch (IOException e) {
      // The client has disconnected or stopped sending.
    } finally {
      permits.release();
    }
    return true;
  }
}
