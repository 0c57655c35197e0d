package io.ottla.broker.queue.core;

import java.util.UUID;

/**
 * An anti-replay window, as in IPsec, for one partition of a dead-letter topic. A queue numbers its dead letters in
 * batches, and starts a batch only after the previous one is written. A letter is therefore a replay if it follows a
 * letter of a later batch, or one with the same serial number. The only exceptions are the {@link LateLetters}.
 *
 * @param signer the id of the queue that has signed the last accepted letter; it changes only at a restore
 * @param seen one bit for each accepted letter of the batch
 */
public record ReplayWindow(UUID signer, long batch, int seen) {
  public static final int BATCH_SIZE = Integer.SIZE;
  public static final ReplayWindow EMPTY = new ReplayWindow(new UUID(0, 0), 0, 0);

  public boolean isReplay(UUID letterSigner, long serial) {
    return letterSigner.equals(signer)
        && (serial / BATCH_SIZE < batch || (serial / BATCH_SIZE == batch && (seen & bit(serial)) != 0));
  }

  /** Returns the window after a letter that is not a replay. */
  public ReplayWindow accept(UUID letterSigner, long serial) {
    boolean sameBatch = letterSigner.equals(signer) && serial / BATCH_SIZE == batch;
    return new ReplayWindow(letterSigner, serial / BATCH_SIZE, (sameBatch ? seen : 0) | bit(serial));
  }

  private static int bit(long serial) {
    return 1 << (int) (serial % BATCH_SIZE);
  }
}
