package io.ottla.broker.runtime;

import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.wire.replica.FetchRequest;

/**
 * Identifies one of the fetchers between this broker and another.
 *
 * @param peer the id of the other broker
 * @param number see {@link FetchRequest.Session#fetcher}
 */
public record FetcherId(int peer, int number) implements Comparable<FetcherId> {
  /** The golden ratio as a fraction of 2^32, for Fibonacci hashing. */
  private static final int SPREAD = 0x9E3779B9;

  /** Returns the sender of a request, as its leader sees it. */
  static FetcherId of(FetchRequest request) {
    return new FetcherId(request.brokerId(), request.fetcher());
  }

  /**
   * Assigns a replica to one of {@code count} fetchers of its kind. A broker typically leads every n-th partition of a
   * topic, so a remainder of the partition number could assign all of them to one fetcher.
   */
  static FetcherId of(int leaderId, TopicIdPartition id, boolean inSync, int count) {
    long hash = Integer.toUnsignedLong((id.topicId().hashCode() + id.partition()) * SPREAD);
    return new FetcherId(leaderId, 2 * (int) ((hash * count) >>> Integer.SIZE) + (inSync ? 0 : 1));
  }

  /** Returns whether this fetcher has only replicas outside the ISR. */
  boolean catchesUp() {
    return number % 2 == 1;
  }

  /** Returns both components as one unique number. */
  long key() {
    return ((long) peer << Integer.SIZE) + number;
  }

  @Override
  public int compareTo(FetcherId other) {
    return Long.compare(key(), other.key());
  }
}
