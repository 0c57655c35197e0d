package io.ottla.common.record;

import java.util.function.IntConsumer;

/**
 * How far the records of a compressed batch may expand, which protects against decompression bombs.
 *
 * @param maxBytes the maximum uncompressed size, which is at least {@link #USUAL_BYTES}
 * @param reserve receives an uncompressed size above {@link #USUAL_BYTES} before that memory is allocated; may throw
 */
public record Expansion(int maxBytes, IntConsumer reserve) {
  /**
   * The size that every topic allows. It is small enough for a small heap to survive several such batches concurrently.
   * Producers limit their batches by uncompressed size, typically to about 1 MiB.
   */
  public static final int USUAL_BYTES = 16 * 1024 * 1024;
  /** The largest array that a JVM allocates, less a batch header. */
  public static final int MAX_BYTES = Integer.MAX_VALUE - 128;

  static final Expansion USUAL = upTo(USUAL_BYTES);
  /** For a batch that a leader has validated. The topic's limit may have been lowered since then. */
  static final Expansion VALIDATED = upTo(MAX_BYTES);

  public Expansion {
    maxBytes = Math.clamp(maxBytes, USUAL_BYTES, MAX_BYTES);
  }

  /** Returns a limit for a caller that has already reserved the memory. */
  public static Expansion upTo(int maxBytes) {
    return new Expansion(maxBytes, _ -> {});
  }
}
