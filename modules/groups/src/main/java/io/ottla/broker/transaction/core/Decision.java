package io.ottla.broker.transaction.core;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.common.record.TransactionMarker;

/**
 * A transaction whose outcome is decided. Once {@code offset} is committed, the marker must be written to every
 * participant, and then reported to {@link TransactionCoordinator#complete}.
 */
public record Decision(String id, TransactionMarker marker, Participants participants, long offset) {}
