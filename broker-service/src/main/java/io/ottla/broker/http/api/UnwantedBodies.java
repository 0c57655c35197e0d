package io.ottla.broker.http.api;

import io.ottla.common.http.AnyHostProtocol;
import io.ottla.common.memory.MemoryBudget;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/**
 * Reads what is left of bodies whose answer has left before they came: closing the connection would take it back. A
 * client that takes too long for the rest is cut off by the server, which reads no rest itself. What the server holds
 * for it meanwhile is counted nowhere, so only some may take long, and as many others a moment; whoever comes then is
 * cut off at once. Any thread.
 */
final class UnwantedBodies {
  /** Those who may take long hold this part of the memory for requests beside it, and the others as much. */
  private static final int SHARE = 8;
  private static final int MOST = 10_000;
  private static final int LONG_MS = 30_000;
  private static final int SHORT_MS = 1_000;
  private static final int SHORT_BYTES = 256 * 1024;
  /** Where the bodies go. One for all requests, since nobody reads it: refused ones must not take memory. */
  private static final byte[] NOWHERE = new byte[64 * 1024];

  private final Semaphore longPlaces;
  private final Semaphore shortPlaces;
  private final LongSupplier nanoTime;

  /** @param memoryBytes what all requests together may hold */
  UnwantedBodies(long memoryBytes, LongSupplier nanoTime) {
    int places = Math.clamp(memoryBytes / SHARE / MemoryBudget.REQUEST_BYTES, 1, MOST);
    this.longPlaces = new Semaphore(places);
    this.shortPlaces = new Semaphore(places);
    this.nanoTime = nanoTime;
  }

  /** Whether more of the body is on its way. A client that waits for permission to send has nothing there. */
  static boolean isComing(HttpServletRequest request) throws IOException {
    boolean hasBody = request.getContentLengthLong() > 0 || request.getHeader("Transfer-Encoding") != null;
    boolean waits = request.getHeader("Expect") != null && request.getAttribute(ApiFilter.BODY_BEGUN) == null;
    return hasBody && !waits && !request.getInputStream().isFinished();
  }

  /**
   * Reads a short body that is about to be refused: Tomcat ends the connection behind an answer that leaves before the
   * body has come.
   */
  void readBeforeAnswer(HttpServletRequest request) throws IOException {
    if (request.getContentLengthLong() > 0 && request.getContentLengthLong() <= SHORT_BYTES && isComing(request)) {
      read(request, longPlaces, LONG_MS);
    }
  }

  /** Reads the rest of a request that is answered. */
  void read(HttpServletRequest request, HttpServletResponse response) throws IOException {
    response.flushBuffer();
    if (!read(request, longPlaces, LONG_MS)) {
      read(request, shortPlaces, SHORT_MS);
    }
  }

  /** False when there was no place. */
  private boolean read(HttpServletRequest request, Semaphore places, int maxMs) {
    if (!places.tryAcquire()) {
      return false;
    }
    try {
      read(request, maxMs);
    } finally {
      places.release();
    }
    return true;
  }

  private void read(HttpServletRequest request, int maxMs) {
    long endNanos = nanoTime.getAsLong() + maxMs * 1_000_000L;
    AnyHostProtocol.setReadTimeout(request, maxMs);
    try {
      while (request.getInputStream().read(NOWHERE) >= 0 && nanoTime.getAsLong() < endNanos) {
        Thread.yield(); // it is only taken off the connection, and others have work to do
      }
    } catch (IOException e) {
      // The client is gone, or sends nothing more; it has its answer.
    }
  }
}
