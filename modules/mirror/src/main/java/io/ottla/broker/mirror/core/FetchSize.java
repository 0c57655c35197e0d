package io.ottla.broker.mirror.core;

/**
 * An adaptive size limit for the fetches on one connection, with a slow start. It keeps a response to a few seconds,
 * so that a slow link serves all partitions in turn, and a broken connection wastes little. Not thread-safe.
 */
public final class FetchSize {
  public static final int MIN_BYTES = 64 * 1024;
  private static final long TARGET_MS = 10_000;
  private static final int FACTOR = 4;

  private final int maxBytes;
  private int bytes;

  public FetchSize(int firstBytes, int maxBytes) {
    this.bytes = firstBytes;
    this.maxBytes = maxBytes;
  }

  public int bytes() {
    return bytes;
  }

  public void onResponse(long receivedBytes, long elapsedMs) {
    long fitting = receivedBytes * TARGET_MS / Math.max(1, elapsedMs);
    set(elapsedMs > TARGET_MS ? fitting : Math.max(bytes, Math.min(fitting, FACTOR * receivedBytes)));
  }

  public void onFailure() {
    set(bytes / FACTOR);
  }

  private void set(long wanted) {
    bytes = Math.clamp(wanted, MIN_BYTES, maxBytes);
  }
}
