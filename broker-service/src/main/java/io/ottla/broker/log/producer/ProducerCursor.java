package io.ottla.broker.log.producer;

/**
 * Identifies the next page of producer state that a follower copies from its leader before it resets its log. A pass
 * visits the producers in the order of their ids.
 *
 * @param startOffset the offset at which the follower's log will start; the page describes the batches below it
 * @param sinceOffset 0 in the first pass. A later pass has only the producers with an open transaction, or with a batch
 *     or marker at or above this offset.
 * @param afterId the page has the producers with higher ids
 */
public record ProducerCursor(long startOffset, long sinceOffset, long afterId) {
  /** The {@code afterId} of a pass that is complete. */
  static final long END = Long.MAX_VALUE;
  private static final long BEGINNING = -1;

  public static ProducerCursor first(long startOffset) {
    return new ProducerCursor(startOffset, 0, BEGINNING);
  }

  /** Returns the start of a pass that brings the result of this pass up to date. */
  public ProducerCursor nextPass(long newStartOffset) {
    return new ProducerCursor(newStartOffset, startOffset, BEGINNING);
  }

  ProducerCursor after(long producerId) {
    return new ProducerCursor(startOffset, sinceOffset, producerId);
  }

  boolean startsPass() {
    return afterId == BEGINNING;
  }

  public boolean endsPass() {
    return afterId == END;
  }
}
