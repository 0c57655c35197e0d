package io.ottla.broker.records.produce;

import io.ottla.broker.coordinator.ProducerIdSource;
import io.ottla.common.record.Sequence;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of an idempotent producer that has at most one batch in flight to one partition. The batch is retried with
 * the same identity until its outcome is known. The sequence advances only after an acknowledgement; any other outcome
 * increments the producer epoch. The leader therefore never sees a sequence gap, and a delayed attempt cannot be
 * appended after a later batch. Not thread-safe.
 */
final class IdempotentProducer {
  private static final long NO_ID = -1;

  /** The producer fields of a batch header. */
  record Identity(long producerId, short epoch, int sequence) {}

  private final ProducerIdSource ids;
  private long producerId = NO_ID;
  private short epoch;
  private int sequence;
  private boolean open;

  IdempotentProducer(ProducerIdSource ids) {
    this.ids = ids;
  }

  /** Returns whether {@link #next} needs a new producer id, and may therefore block on the controllers. */
  boolean needsId() {
    return producerId == NO_ID || epoch == Short.MAX_VALUE;
  }

  /** Returns the identity for the next batch, or null if no producer id is available. */
  @Nullable
  Identity next() {
    if (open) {
      abandon();
    }
    if (producerId == NO_ID) {
      OptionalLong id = ids.next();
      if (id.isEmpty()) {
        return null;
      }
      producerId = id.getAsLong();
      epoch = 0;
      sequence = 0;
    }
    open = true;
    return new Identity(producerId, epoch, sequence);
  }

  /** Bumps the producer epoch, because the last batch was not acknowledged and no request waits for its outcome. */
  private void abandon() {
    open = false;
    sequence = 0;
    if (epoch == Short.MAX_VALUE) {
      producerId = NO_ID;
    } else {
      epoch++;
    }
  }

  /** Advances the sequence after the leader has acknowledged a batch with this many records. */
  void acknowledged(int records) {
    open = false;
    sequence = Sequence.plus(sequence, records);
  }
}
