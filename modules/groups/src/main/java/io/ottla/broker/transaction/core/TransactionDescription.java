package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;

/**
 * A transactional id, as operators see it.
 *
  * @param producer while the state is prepared, the producer of the markers
 * @param startMs when the open transaction started, in milliseconds since the epoch, or -1 if none is open
 * @param participants those of the open transaction; a listing omits them
 */
public record TransactionDescription(String id, Producer producer, TransactionState state, int timeoutMs, long startMs,
    Participants participants) {}
