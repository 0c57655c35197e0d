package io.ottla.broker.queue.core;

import java.util.List;
import java.util.UUID;

/**
 * A queue that has signed dead letters before a restore. Its key is valid only for the restored records, so neither the
 * source cluster nor the user who has restored the key can add dead letters later.
 *
 * @param endOffsets by partition of the dead-letter topic, the offset from which the key is not valid
 * @param shifts by partition of the queue's topic, by how much the restores have probably lowered the offsets
 */
public record LetterSigner(UUID queueId, String publicKey, List<Long> endOffsets, List<Long> shifts) {
  public boolean covers(LetterPosition letter) {
    return letter.partition() < endOffsets.size() && letter.offset() < endOffsets.get(letter.partition());
  }

  public long shift(int partition) {
    return partition < shifts.size() ? shifts.get(partition) : 0;
  }
}
