package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The state of a log's idempotent producers at one offset. The state is derived only from the headers of the batches
 * below that offset, so all replicas with those batches have the same state, regardless of the leader. This class is
 * immutable; successive states share their unchanged entries.
 *
 * <p>A producer expires when it has been idle for {@link #EXPIRY_MS} on the <i>producer clock</i>, which is the largest
 * timestamp that any idempotent producer has written so far. This clock never goes back, so a producer that writes old
 * timestamps does not appear idle. At most {@link #MAX_CLOCK_JUMP_MS} of a forward jump counts toward expiry; otherwise
 * a timestamp in the future or a jump of the leader's clock would expire all producers at once.
 *
 * <p>A replica can also {@linkplain #limitedTo evict} producers to bound its memory, so replicas can differ in which
 * producers they retain. A replica cannot distinguish an evicted producer's retry from a new batch, so it rejects every
 * unknown producer whose id is not above the highest evicted id. {@link #checkPipelined} is the exception.
 */
public final class ProducerStates {
  /** How long the state of an idle producer is retained. */
  public static final long EXPIRY_MS = TimeUnit.HOURS.toMillis(24);
  /** The value of {@link #highestEvictedId} before the first eviction. */
  static final long NONE_EVICTED = -1;
  public static final ProducerStates EMPTY = new ProducerStates(HashTreePMap.empty(), Long.MIN_VALUE, Long.MIN_VALUE,
      NONE_EVICTED);
  private static final long SWEEP_MS = EXPIRY_MS / 24;
  /**
   * The most that one batch's timestamp can add to the idle time of producers, so that one timestamp far in the future
   * cannot expire them all. Expiry after a day therefore takes at least 1,440 batches.
   */
  public static final long MAX_CLOCK_JUMP_MS = 60_000;

  private final HashPMap<Long, ProducerEntry> producers;
  private final long clock;
  /** The value of {@link #clock()} when expired producers were last removed. */
  private final long sweptAt;
  private final long highestEvictedId;

  private ProducerStates(HashPMap<Long, ProducerEntry> producers, long clock, long sweptAt, long highestEvictedId) {
    this.highestEvictedId = highestEvictedId;
    this.producers = producers;
    this.clock = clock;
    this.sweptAt = sweptAt;
  }

  /**
   * Restores the producer state from the values in a snapshot.
   *
   * @param clock the largest timestamp that any idempotent producer has written to the log
   * @param highestEvictedId the highest id of any producer whose state was dropped to save memory, or
   *     {@link #NONE_EVICTED}. Unknown producers with an id up to this one are rejected, because their retries cannot
   *     be detected.
   */
  static ProducerStates of(Map<Long, ProducerEntry> entries, long clock, long highestEvictedId) {
    return new ProducerStates(HashTreePMap.from(entries), clock, clock, highestEvictedId);
  }

  long highestEvictedId() {
    return highestEvictedId;
  }

  /**
   * Returns this state with at most {@code max} producers. Evicts the least recently active producers, plus an extra
   * eighth of {@code max} to amortize the cost of sorting.
   */
  ProducerStates limitedTo(int max) {
    if (producers.size() <= max) {
      return this;
    }
    List<Map.Entry<Long, ProducerEntry>> victims = producers.entrySet().stream()
        .sorted(Comparator.comparingLong(one -> one.getValue().last().lastOffset()))
        .limit(producers.size() - (max - max / 8)).toList();
    long highest = victims.stream().mapToLong(Map.Entry::getKey).reduce(highestEvictedId, Math::max);
    return new ProducerStates(producers.minusAll(victims.stream().map(Map.Entry::getKey).toList()), clock, sweptAt,
        highest);
  }

  /** Returns the number of producers in memory, which may include expired producers. */
  public int size() {
    return producers.size();
  }

  /** Returns the largest timestamp that any idempotent producer has written, or {@code Long.MIN_VALUE} if none. */
  public long clock() {
    return clock;
  }

  /** Returns the state of a producer, or null if the producer is unknown or has expired. */
  public @Nullable ProducerEntry entry(long producerId) {
    ProducerEntry entry = producers.get(producerId);
    return entry == null || hasExpired(entry) ? null : entry;
  }

  /** Returns the producers that have not expired, by producer id. */
  public SortedMap<Long, ProducerEntry> entries() {
    SortedMap<Long, ProducerEntry> alive = new TreeMap<>();
    producers.forEach((id, entry) -> {
      if (!hasExpired(entry)) {
        alive.put(id, entry);
      }
    });
    return alive;
  }

  private boolean hasExpired(ProducerEntry entry) {
    return clock - entry.last().timestamp() >= EXPIRY_MS;
  }

  /**
   * Returns the retained batch that the batch at position {@code at} duplicates, or null if there is none. Reads only
   * the batch header, which must be complete.
   */
  public @Nullable ProducerBatch duplicateOf(ByteBuffer buffer, int at) {
    ProducerHeader header = ProducerHeader.of(buffer, at);
    ProducerEntry known = header == null ? null : entry(header.producerId());
    return header == null || known == null ? null : known.duplicate(header);
  }

  /**
   * Returns the earlier copy in the log of an idempotent producer's batch, or null if the batch is not a known
   * duplicate.
   *
   * @param batches the data as received from the producer, not yet validated
   */
  public @Nullable ProducerBatch duplicateOf(ByteBuffer batches) {
    int at = batches.position();
    ProducerBatch known = BatchValidator.headerProblem(batches, at, batches.limit()) == null
        ? duplicateOf(batches, at)
        : null;
    return known == null || BatchValidator.problem(batches, at, batches.limit()) != null ? null : known;
  }

  /**
   * Validates the producer epochs and sequence numbers of the batches between the buffer's position and limit. The
   * batches must be well-formed and must not duplicate a retained batch.
   *
   * @throws OttlaException OUT_OF_ORDER_SEQUENCE, DUPLICATE_SEQUENCE, INVALID_PRODUCER_EPOCH or INVALID_REQUEST
   */
  public void check(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      ProducerHeader header = ProducerHeader.of(batches, at);
      if (header != null) {
        checkForm(batches, at, header);
        ProducerEntry known = entry(header.producerId());
        if (known != null) {
          known.check(header.producerId(), header);
        } else if (header.producerId() <= highestEvictedId) {
          throw new OttlaException(ErrorCode.INVALID_PRODUCER_EPOCH,
              "The leader may have evicted the state of producer "
                  + header.producerId() + " and cannot detect its retries. Use a producer id above " + highestEvictedId
                  + ".");
        }
      }
    }
  }

  /**
   * Like {@link #check}, for one batch of a client that can have several batches in flight. If the log does not know
   * the producer, a batch with a sequence above 0 may have overtaken a batch that was rejected or lost, so the log
   * accepts it only as the client's oldest unacknowledged batch. The log also accepts an evicted producer, because
   * Kafka's clients do not replace a rejected producer id.
   *
   * @param oldest whether the client is known to have no unacknowledged batch before this one
   * @throws UnknownProducerException if the producer is unknown and the batch may have overtaken another one
   */
  public void checkPipelined(ByteBuffer batch, boolean oldest) {
    ProducerHeader header = ProducerHeader.of(batch, batch.position());
    if (header == null) {
      return;
    }
    checkForm(batch, batch.position(), header);
    ProducerEntry known = entry(header.producerId());
    if (known != null) {
      known.check(header.producerId(), header);
    } else if (header.firstSequence() != 0 && !oldest) {
      throw new UnknownProducerException(header);
    }
  }

  /**
   * Returns whether {@link #checkPipelined} would accept a batch although this state may have forgotten its original.
   */
  public boolean mayHaveForgotten(ProducerHeader header, boolean oldest) {
    return (header.firstSequence() == 0 ? header.producerId() <= highestEvictedId : oldest)
        && entry(header.producerId()) == null;
  }

  private static void checkForm(ByteBuffer batches, int at, ProducerHeader header) {
    if (header.epoch() < 0 || header.firstSequence() < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "producer " + header.producerId() + " sent epoch "
          + header.epoch() + " and sequence " + header.firstSequence() + "; both must be at least 0");
    }
    if (BatchFormat.sizeInBytes(batches, at) < batches.remaining()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "a batch of an idempotent producer must be sent alone");
    }
  }

  /** Returns the state after the buffer's remaining batches, whose offsets must already be assigned. */
  public ProducerStates after(ByteBuffer batches) {
    ProducerStates states = this;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      states = states.after(ProducerHeader.of(batches, at));
    }
    return states;
  }

  /** Returns the state after a batch with this header. A null header (a non-idempotent batch) changes nothing. */
  ProducerStates after(@Nullable ProducerHeader header) {
    if (header == null) {
      return this;
    }
    if (clock != Long.MIN_VALUE && header.maxTimestamp() - clock > MAX_CLOCK_JUMP_MS) {
      return later(header.maxTimestamp() - clock - MAX_CLOCK_JUMP_MS).after(header);
    }
    long now = Math.max(clock, header.maxTimestamp());
    ProducerBatch batch = new ProducerBatch(header.firstSequence(), header.lastSequence(), header.firstOffset(),
        header.lastOffset(), now);
    ProducerEntry known = entry(header.producerId());
    ProducerEntry next = known == null
        ? new ProducerEntry(header.epoch(), List.of(batch))
        : known.with(header.epoch(), batch);
    return new ProducerStates(producers.plus(header.producerId(), next), now, sweptAt, highestEvictedId).swept();
  }

  /** Returns a copy with {@link #clock()} and all batch timestamps advanced by {@code ms}, preserving idle times. */
  private ProducerStates later(long ms) {
    Map<Long, ProducerEntry> moved = new HashMap<>();
    producers.forEach((id, entry) -> moved.put(id, entry.later(ms)));
    return new ProducerStates(HashTreePMap.from(moved), clock + ms, sweptAt + ms, highestEvictedId);
  }

  /** Returns this state without expired producers, or unchanged if they were removed within {@link #SWEEP_MS}. */
  private ProducerStates swept() {
    if (sweptAt != Long.MIN_VALUE && clock - sweptAt < SWEEP_MS) {
      return this;
    }
    List<Long> expired = new ArrayList<>();
    producers.forEach((id, entry) -> {
      if (hasExpired(entry)) {
        expired.add(id);
      }
    });
    return new ProducerStates(producers.minusAll(expired), clock, clock, highestEvictedId);
  }

  @Override
  public String toString() {
    return "ProducerStates[clock=" + clock + ", " + entries() + "]";
  }
}
