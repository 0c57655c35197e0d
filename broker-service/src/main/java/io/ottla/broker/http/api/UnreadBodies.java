package io.ottla.broker.http.api;

import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Implements a lingering close: drains the rest of a request body after the response has been sent. Closing a
 * connection with unread data would reset it, and the client could lose the response.
 *
 * <p>Drains use server buffers that the memory budget does not count, so they are limited: a fixed number may run for
 * 30 seconds, as many again for one second, and further clients are disconnected. This class is thread-safe.
 */
final class UnreadBodies {
  /** The buffers of the 30-second drains, and those of the 1-second drains, may each total 1/8 of the memory budget. */
  private static final int SHARE = 8;
  private static final int LONG_MS = 30_000;
  private static final int SHORT_MS = 1_000;
  private static final int SMALL_BODY_BYTES = 256 * 1024;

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

  /** Discards a small body before the response is sent, because Tomcat closes the connection if the body is unread. */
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
      while (AnyHostProtocol.discardInput(request) && nanoTime.getAsLong() < endNanos) {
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
