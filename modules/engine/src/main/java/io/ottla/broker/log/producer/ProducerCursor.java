package io.ottla.broker.log.producer;

/**
 * Identifies the next page of producer state that a follower copies from its leader before it resets its log. A pass
 * visits the producers in the order of their ids, and then the requests of the producer sessions in the order of their
 * offsets.
 *
 * @param startOffset the offset at which the follower's log will start; the page describes the batches below it
 * @param sinceOffset 0 in the first pass. A later pass has only the producers with an open transaction, or with a batch
 *     or marker at or above this offset. A page of sessions has the requests that end after this offset, so the offset
 *     advances with each such page.
 * @param afterId the page has the producers with higher ids, or sessions if this is {@link #END}
 */
public record ProducerCursor(long startOffset, long sinceOffset, long afterId) {
  /** The {@code afterId} after the last producer, and the {@code sinceOffset} after the last session. */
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

  public boolean startsTransfer() {
    return startsPass() && sinceOffset == 0;
  }

  /** Returns whether the page has producer sessions instead of idempotent producers. */
  public boolean isAtSessions() {
    return afterId == END;
  }

  /** Returns the cursor after a page of sessions that covers the requests up to an offset. */
  public ProducerCursor afterSessions(long endOffset) {
    return new ProducerCursor(startOffset, endOffset, END);
  }

  public boolean endsPass() {
    return isAtSessions() && sinceOffset == END;
  }
}
