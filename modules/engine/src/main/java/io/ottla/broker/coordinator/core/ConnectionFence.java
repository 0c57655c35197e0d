package io.ottla.broker.coordinator.core;

import io.ottla.common.error.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fences the connections that a transactional producer has abandoned. Without KIP-890, a delayed request is identical
 * to a request of the producer's next transaction (KAFKA-17754). But a client gives up on a request only together with
 * its connection, so the connection tells them apart. Not thread-safe.
 *
 * <p>The connection of a producer's last admitted request is its current one. A request on another connection is
 * admitted only if it was provably sent after that admission: either its connection's handshake was later, or it is the
 * client's reaction to a response that the coordinator has sent since. An abandoned connection never reacts.
 *
 * <p>The state is not stored. For a producer that it does not know, the fence assumes an admission at the latest
 * possible time, so a failover or an eviction costs at most a retry.
 */
public final class ConnectionFence {
  static final int MAX_PRODUCERS = 1_024;
  private static final int MAX_CHALLENGES = 16;
  private static final int PRODUCER_BYTES = 200;
  private static final int CHALLENGE_BYTES = 80;
  private static final long NOT_STARTED = Long.MIN_VALUE;

  /**
   * A request that was not admitted.
   *
   * @param contentHash distinguishes the retry of a rejected request from a request that was pipelined behind it; null
   *     if the request was executed, so that the client continues with another one
   */
  private record Challenge(RequestOrigin origin, @Nullable Integer contentHash) {
    boolean isAnsweredBy(RequestOrigin next, @Nullable Integer nextHash) {
      return origin.connection().equals(next.connection()) && origin.number() < next.number()
          && (contentHash == null || contentHash.equals(nextHash));
    }
  }

  private record Admission(@Nullable RequestOrigin origin, long atMs, List<Challenge> challenges) {
    long bytes() {
      return PRODUCER_BYTES + (long) CHALLENGE_BYTES * challenges.size();
    }
  }

  private final LongConsumer memory;
  /** The last admission by producer id, least recently used first. */
  private final SequencedMap<Long, Admission> admissions = new LinkedHashMap<>();
  /** The latest time at which a request of an unknown producer may have been admitted. */
  private long unknownMs = NOT_STARTED;

  /** @param memory receives each change of the estimated heap size */
  public ConnectionFence(LongConsumer memory) {
    this.memory = memory;
  }

  /** Records that the earlier coordinators have stopped by now. Only the first call has an effect. */
  public void start(Now now) {
    if (unknownMs == NOT_STARTED) {
      unknownMs = now.monotonicMs();
    }
  }

  /**
   * Admits a request, or rejects it with CONCURRENT_TRANSACTIONS so that a client that still uses the connection
   * retries it.
   *
   * @param contentHash equal for a request and its retry
   */
  public void check(long producerId, RequestOrigin origin, int contentHash, Now now) {
    if (!tryAdmit(producerId, origin, contentHash, now)) {
      throw ErrorCode.CONCURRENT_TRANSACTIONS.exception("The request may be a delayed request of an earlier "
          + "transaction, because the producer has not used this connection last. Retry it on the same connection.");
    }
  }

  /** Records a request that the coordinator executes even if it is delayed, because it cannot change any result. */
  public void observe(long producerId, RequestOrigin origin, Now now) {
    tryAdmit(producerId, origin, null, now);
  }

  private boolean tryAdmit(long producerId, RequestOrigin origin, @Nullable Integer contentHash, Now now) {
    start(now);
    Admission last = admissions.getOrDefault(producerId, new Admission(null, unknownMs, List.of()));
    if (follows(last, origin, contentHash)) {
      admit(producerId, origin, now);
      return true;
    }
    // The oldest challenges stay, so that many concurrent requests cannot displace each other forever.
    List<Challenge> challenges = new ArrayList<>(last.challenges().stream().limit(MAX_CHALLENGES - 1).toList());
    challenges.add(new Challenge(origin, contentHash));
    put(producerId, new Admission(last.origin(), last.atMs(), List.copyOf(challenges)));
    return false;
  }

  private static boolean follows(Admission last, RequestOrigin origin, @Nullable Integer contentHash) {
    RequestOrigin current = last.origin();
    if (current != null && current.connection().equals(origin.connection())) {
      return origin.number() >= current.number();
    }
    return origin.handshakeMs() > last.atMs()
        || last.challenges().stream().anyMatch(challenge -> challenge.isAnsweredBy(origin, contentHash));
  }

  /** Admits a request that cannot belong to an earlier transaction. */
  public void admit(long producerId, RequestOrigin origin, Now now) {
    start(now);
    put(producerId, new Admission(origin, now.monotonicMs(), List.of()));
  }

  /** Fences every request that the producer has sent until now, also on its current connection. */
  public void fenceAll(long producerId, Now now) {
    if (admissions.containsKey(producerId)) {
      put(producerId, new Admission(null, now.monotonicMs(), List.of()));
    } else {
      unknownMs = Math.max(unknownMs, now.monotonicMs());
    }
  }

  private void put(long producerId, Admission admission) {
    Admission before = admissions.putLast(producerId, admission);
    memory.accept(admission.bytes() - (before == null ? 0 : before.bytes()));
    if (admissions.size() > MAX_PRODUCERS) {
      evictOldest();
    }
  }

  private void evictOldest() {
    Admission evicted = admissions.pollFirstEntry().getValue();
    unknownMs = Math.max(unknownMs, evicted.atMs());
    memory.accept(-evicted.bytes());
  }

  /** Forgets all producers, and releases their memory. */
  public void clear() {
    while (!admissions.isEmpty()) {
      evictOldest();
    }
  }
}
