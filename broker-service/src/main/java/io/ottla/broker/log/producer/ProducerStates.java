package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.TimestampRules;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The state of a log's idempotent producers at one offset. The state is derived only from the batch headers and
 * transaction markers below that offset, so all replicas with those batches have the same state, regardless of the
 * leader. This class is immutable; successive states share their unchanged entries.
 *
 * <p>A producer expires when it has been idle for {@link #EXPIRY_MS} on the <i>producer clock</i>, which is the largest
 * timestamp that any idempotent producer has written so far. This clock never goes back, so a producer that writes old
 * timestamps does not appear idle. At most {@link #MAX_CLOCK_JUMP_MS} of a forward jump counts toward expiry; otherwise
 * a timestamp in the future or a jump of the leader's clock would expire all producers at once.
 *
 * <p>A replica can also {@linkplain #limitedTo evict} producers to bound its memory, so replicas can differ in which
 * producers they retain. A replica cannot distinguish an evicted producer's retry from a new batch, so it rejects every
 * unknown producer whose id is not above the highest evicted id. {@link #checkPipelined} and transactional batches are
 * the exceptions. A producer with an open transaction is never evicted and never expires.
 */
public final class ProducerStates {
  /** How long the state of an idle producer is retained. */
  public static final long EXPIRY_MS = TimeUnit.HOURS.toMillis(24);
  /** The value of {@link #highestEvictedId} before the first eviction. */
  static final long NONE_EVICTED = -1;
  public static final ProducerStates EMPTY = new ProducerStates(HashTreePMap.empty(), Long.MIN_VALUE, Long.MIN_VALUE,
      NONE_EVICTED, OpenTransactions.NONE, 0);
  /** How many entries without batches use about as much memory as one entry with five batches. */
  private static final int MARKERS_PER_PRODUCER = 4;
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
  private final OpenTransactions transactions;
  /** The number of entries that have only a marker. */
  private final int withoutBatches;

  private ProducerStates(HashPMap<Long, ProducerEntry> producers, long clock, long sweptAt, long highestEvictedId,
      OpenTransactions transactions, int withoutBatches) {
    this.transactions = transactions;
    this.withoutBatches = withoutBatches;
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
  static ProducerStates of(Map<Long, ProducerEntry> entries, long clock, long highestEvictedId,
      OpenTransactions transactions) {
    return new ProducerStates(HashTreePMap.from(entries), clock, clock, highestEvictedId, transactions,
        countWithoutBatches(entries));
  }

  private static int countWithoutBatches(Map<Long, ProducerEntry> entries) {
    return (int) entries.values().stream().filter(entry -> entry.batches().isEmpty()).count();
  }

  public OpenTransactions transactions() {
    return transactions;
  }

  /** Returns whether this state has any trace of a transaction. */
  boolean hasTransactions() {
    return !transactions.isEmpty() || producers.values().stream().anyMatch(entry -> entry.marker() != null);
  }

  /** Returns this state without the ended transactions whose markers are below the high watermark. */
  ProducerStates committed(long highWatermark) {
    return new ProducerStates(producers, clock, sweptAt, highestEvictedId, transactions.committed(highWatermark),
        withoutBatches);
  }

  /** Returns this state as if no transaction were open, for use after a gap in the log that may have had markers. */
  ProducerStates withoutOpenTransactions() {
    Map<Long, ProducerEntry> closed = new HashMap<>();
    producers.forEach((id, entry) -> closed.put(id,
        new ProducerEntry(entry.epoch(), entry.batches(), ProducerEntry.NOT_OPEN, entry.marker())));
    return of(closed, clock, highestEvictedId, OpenTransactions.NONE);
  }

  long highestEvictedId() {
    return highestEvictedId;
  }

  /**
   * Returns this state with the batches of at most {@code max} producers, not counting those with an open transaction.
   * An evicted producer keeps its last marker, which still fences delayed batches and markers. Entries with only a
   * marker have a separate limit, so that short transactions do not evict other producers.
   */
  ProducerStates limitedTo(int max) {
    int idle = producers.size() - withoutBatches - transactions.count();
    long maxMarkers = (long) MARKERS_PER_PRODUCER * max;
    if (idle <= max && withoutBatches <= maxMarkers) {
      return this;
    }
    HashPMap<Long, ProducerEntry> kept = producers;
    long highest = highestEvictedId;
    for (Map.Entry<Long, ProducerEntry> victim : victims(kept, max,
        entry -> !entry.batches().isEmpty() && !entry.hasOpenTransaction())) {
      ProducerEntry rest = victim.getValue().withoutBatches();
      kept = rest == null ? kept.minus(victim.getKey()) : kept.plus(victim.getKey(), rest);
      highest = Math.max(highest, victim.getKey());
    }
    kept = kept.minusAll(
        victims(kept, maxMarkers, entry -> entry.batches().isEmpty()).stream().map(Map.Entry::getKey).toList());
    return new ProducerStates(kept, clock, sweptAt, highest, transactions, countWithoutBatches(kept));
  }

  /**
   * Returns the least recently active of the matching entries if there are more than {@code max}. The result includes
   * an extra eighth of {@code max} to amortize the cost of sorting.
   */
  private static List<Map.Entry<Long, ProducerEntry>> victims(Map<Long, ProducerEntry> entries, long max,
      Predicate<ProducerEntry> evictable) {
    List<Map.Entry<Long, ProducerEntry>> all =
        entries.entrySet().stream().filter(one -> evictable.test(one.getValue())).toList();
    return all.size() <= max ? List.of()
        : all.stream().sorted(Comparator.comparingLong(one -> one.getValue().lastOffset()))
            .limit(all.size() - (max - max / 8)).toList();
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
    return !entry.hasOpenTransaction() && clock - entry.lastTimestamp() >= EXPIRY_MS;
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
   * @throws OttlaException OUT_OF_ORDER_SEQUENCE, DUPLICATE_SEQUENCE, INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE or
   *     INVALID_REQUEST
   */
  public void check(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      ProducerHeader header = ProducerHeader.of(batches, at);
      if (header != null) {
        checkForm(batches, at, header);
        ProducerEntry known = withSequence(header);
        if (known != null) {
          known.check(header.producerId(), header);
        } else if (header.transactional()) {
          // The batch is not the retry of an evicted one, because an open transaction prevents the eviction.
          new ProducerEntry(header.epoch(), List.of()).check(header.producerId(), header);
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
    ProducerEntry known = withSequence(header);
    if (known != null) {
      known.check(header.producerId(), header);
    } else if (header.firstSequence() != 0 && !oldest) {
      throw new UnknownProducerException(header);
    }
  }

  private @Nullable ProducerEntry withSequence(ProducerHeader header) {
    ProducerEntry known = entry(header.producerId());
    return known != null && known.knowsSequence(header) ? known : null;
  }

  /**
   * Returns whether a client's batch would open a transaction, so that the coordinator must first confirm that the
   * partition is part of it.
   *
   * @param batch the data as received from the producer, not yet validated
   */
  public boolean needsVerification(ByteBuffer batch) {
    ProducerHeader header = batch.remaining() < BatchFormat.RECORDS ? null : ProducerHeader.of(batch, batch.position());
    if (header == null || !header.transactional()) {
      return false;
    }
    ProducerEntry known = entry(header.producerId());
    return known == null
        || !((known.hasOpenTransaction() && known.epoch() == header.epoch()) || known.duplicate(header) != null);
  }

  /**
   * Throws INVALID_TXN_STATE unless a client's valid batch may open or continue a transaction.
   *
   * @param verifiedSerial the serial of the transaction that the coordinator has confirmed, or 0 if there is none
   */
  public void checkVerified(ByteBuffer batch, long verifiedSerial) {
    if (!BatchFormat.isTransactional(batch, batch.position())) {
      return;
    }
    long producerId = BatchFormat.producerId(batch, batch.position());
    ProducerEntry known = entry(producerId);
    if (verifiedSerial <= 0 ? needsVerification(batch) : known != null && verifiedSerial <= known.serial()) {
      throw new OttlaException(ErrorCode.INVALID_TXN_STATE, "producer " + producerId
          + " has no open transaction in this partition; the batch's transaction has ended or never included the "
          + "partition");
    }
  }

  /** Returns whether the marker is a delayed or repeated copy, which must not end a later transaction. */
  public boolean isObsolete(TransactionMarker marker) {
    ProducerEntry known = entry(marker.producerId());
    return known != null && (marker.serial() <= known.serial() || marker.producerEpoch() < known.epoch());
  }

  /**
   * Returns the marker that aborts a producer's open transaction without its coordinator. The marker repeats the last
   * serial, so the log still accepts the coordinator's next marker.
   *
   * @throws OttlaException INVALID_TXN_STATE if no transaction is open, or INVALID_PRODUCER_EPOCH if it has another
   *     epoch
   */
  public TransactionMarker abortMarker(long producerId, short epoch) {
    ProducerEntry known = entry(producerId);
    if (known == null || !known.hasOpenTransaction()) {
      throw new OttlaException(ErrorCode.INVALID_TXN_STATE,
          "Producer " + producerId + " has no open transaction in this partition.");
    }
    if (known.epoch() != epoch) {
      throw new OttlaException(ErrorCode.INVALID_PRODUCER_EPOCH,
          "The open transaction of producer " + producerId + " has epoch " + known.epoch() + ", not " + epoch + ".");
    }
    return new TransactionMarker(producerId, epoch, known.coordinatorEpoch(), known.serial(), false);
  }

  /**
   * Returns whether {@link #checkPipelined} would accept a batch although this state may have forgotten its original.
   */
  public boolean mayHaveForgotten(ProducerHeader header, boolean oldest) {
    return (header.firstSequence() == 0 ? header.producerId() <= highestEvictedId : oldest)
        && withSequence(header) == null;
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
    return after(batches, TimestampRules.NONE, _ -> {});
  }

  /**
   * Like {@link #after(ByteBuffer)}, and reports the transactions that the batches abort.
   *
   * @param nowMs the start time of new transactions, or {@link TimestampRules#NONE} to use the producer clock
   */
  ProducerStates after(ByteBuffer batches, long nowMs, Consumer<AbortedTransaction> aborted) {
    ProducerStates states = this;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      TransactionMarker marker = TransactionMarker.read(batches, at);
      states = marker == null ? states.after(ProducerHeader.of(batches, at), nowMs)
          : states.advancedTo(BatchFormat.maxTimestamp(batches, at))
              .with(marker, BatchFormat.baseOffset(batches, at), aborted);
    }
    return states;
  }

  /** Returns the state after a batch with this header. A null header (a non-idempotent batch) changes nothing. */
  ProducerStates after(@Nullable ProducerHeader header, long nowMs) {
    return header == null ? this : advancedTo(header.maxTimestamp()).with(header, nowMs);
  }

  private ProducerStates with(ProducerHeader header, long nowMs) {
    ProducerEntry known = entryOrEmpty(header.producerId(), header.epoch());
    ProducerEntry next = known.with(header, new ProducerBatch(header.firstSequence(), header.lastSequence(),
        header.firstOffset(), header.lastOffset(), clock));
    return with(header.producerId(), next, next.openOffset() == known.openOffset() ? transactions
        : transactions.opened(next.openOffset(), nowMs == TimestampRules.NONE ? clock : nowMs));
  }

  private ProducerStates with(TransactionMarker marker, long offset, Consumer<AbortedTransaction> aborted) {
    ProducerEntry known = entryOrEmpty(marker.producerId(), marker.producerEpoch());
    OpenTransactions rest = known.hasOpenTransaction() ? transactions.ended(known.openOffset(), offset) : transactions;
    if (known.hasOpenTransaction() && !marker.commit()) {
      aborted.accept(new AbortedTransaction(marker.producerId(), known.openOffset(), offset,
          Math.min(rest.firstOpenOffset(), offset + 1)));
    }
    return with(marker.producerId(), known.with(marker, offset, clock), rest);
  }

  private ProducerEntry entryOrEmpty(long producerId, short epoch) {
    ProducerEntry known = entry(producerId);
    return known == null ? new ProducerEntry(epoch, List.of()) : known;
  }

  private ProducerStates with(long producerId, ProducerEntry next, OpenTransactions nextTransactions) {
    ProducerEntry old = withoutBatches == 0 ? null : producers.get(producerId);
    int count = withoutBatches + (next.batches().isEmpty() ? 1 : 0) - (old != null && old.batches().isEmpty() ? 1 : 0);
    return new ProducerStates(producers.plus(producerId, next), clock, sweptAt, highestEvictedId, nextTransactions,
        count).swept();
  }

  /** Returns this state with the producer clock at the given timestamp, unless the clock is already later. */
  private ProducerStates advancedTo(long timestamp) {
    if (timestamp <= clock) {
      return this;
    }
    ProducerStates from = clock != Long.MIN_VALUE && timestamp - clock > MAX_CLOCK_JUMP_MS
        ? later(timestamp - clock - MAX_CLOCK_JUMP_MS)
        : this;
    return new ProducerStates(from.producers, timestamp, from.sweptAt, highestEvictedId, transactions, withoutBatches);
  }

  /** Returns a copy with {@link #clock()} and all batch timestamps advanced by {@code ms}, preserving idle times. */
  private ProducerStates later(long ms) {
    Map<Long, ProducerEntry> moved = new HashMap<>();
    producers.forEach((id, entry) -> moved.put(id, entry.later(ms)));
    return new ProducerStates(HashTreePMap.from(moved), clock + ms, sweptAt + ms, highestEvictedId, transactions,
        withoutBatches);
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
    HashPMap<Long, ProducerEntry> alive = producers.minusAll(expired);
    return new ProducerStates(alive, clock, clock, highestEvictedId, transactions, countWithoutBatches(alive));
  }

  @Override
  public String toString() {
    return "ProducerStates[clock=" + clock + ", " + entries() + "]";
  }
}
