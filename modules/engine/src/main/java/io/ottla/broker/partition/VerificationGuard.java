package io.ottla.broker.partition;

import io.ottla.common.record.TransactionMarker;

/**
 * The verification guard of KIP-890. A leader creates it before it sends a request to a transaction coordinator, and
 * uses it to detect that a marker or a leader change has made the response obsolete. Thread-safe.
 */
public final class VerificationGuard {
  private final long producerId;
  private final int leaderEpoch;
  private volatile long serial;
  /** The highest serial of the producer's markers since this guard was created. Written under the replica's lock. */
  private volatile long endedSerial;
  /** The highest producer epoch of those markers. Written under the replica's lock. */
  private volatile int endedEpoch = -1;

  VerificationGuard(long producerId, int leaderEpoch) {
    this.producerId = producerId;
    this.leaderEpoch = leaderEpoch;
  }

  /** Records the serial of the ongoing transaction that the coordinator has confirmed, and returns this guard. */
  public VerificationGuard verified(long ongoingSerial) {
    serial = ongoingSerial;
    return this;
  }

  long producerId() {
    return producerId;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  long serial() {
    return serial;
  }

  void onMarker(TransactionMarker marker) {
    endedSerial = Math.max(endedSerial, marker.serial());
    endedEpoch = Math.max(endedEpoch, marker.producerEpoch());
  }

  /** Returns whether a marker has raised the producer's epoch above the given one. */
  boolean isFenced(short producerEpoch) {
    return endedEpoch > producerEpoch;
  }

  boolean isOngoing() {
    return serial > endedSerial;
  }
}
