package io.ottla.broker.log.producer;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The state of a log's idempotent producers at one offset. The state is derived from the batch headers and transaction
 * markers below that offset, so it does not depend on the leader. It lacks the entries that the replica has evicted;
 * {@link ProducerTracker} adds a producer's entry again before its batch is checked or applied. A producer with an open
 * transaction is never evicted. This class is immutable; successive states share their unchanged entries.
 */
public final class ProducerStates {
  public static final ProducerStates EMPTY = new ProducerStates(HashTreePMap.empty(), OpenTransactions.NONE);

  /** The entries in the form of {@link PackedEntry}, by producer id. */
  private final HashPMap<Long, long[]> producers;
  private final OpenTransactions transactions;

  private ProducerStates(HashPMap<Long, long[]> producers, OpenTransactions transactions) {
    this.producers = producers;
    this.transactions = transactions;
  }

  public OpenTransactions transactions() {
    return transactions;
  }

  /** Returns whether this state has any trace of a transaction. */
  boolean hasTransactions() {
    return !transactions.isEmpty() || producers.values().stream().anyMatch(PackedEntry::hasMarker);
  }

  /** Returns this state as if no transaction were open, for use after a gap in the log that may have had markers. */
  ProducerStates withoutOpenTransactions() {
    HashPMap<Long, long[]> closed = producers;
    for (Map.Entry<Long, long[]> one : producers.entrySet()) {
      if (PackedEntry.hasOpenTransaction(one.getValue())) {
        ProducerEntry entry = PackedEntry.unpack(one.getValue());
        closed = closed.plus(one.getKey(), PackedEntry.pack(new ProducerEntry(entry.epoch(), entry.batches(),
            ProducerEntry.NOT_OPEN, entry.marker(), entry.lastTimestamp())));
      }
    }
    return new ProducerStates(closed, OpenTransactions.NONE);
  }

  /** Returns the state before a log's batches, which may all be truncated; see {@link ProducerEntry#forLog}. */
  ProducerStates forLog(long startOffset) {
    ProducerStates earlier = EMPTY;
    for (Map.Entry<Long, long[]> one : withoutOpenTransactions().producers.entrySet()) {
      ProducerEntry entry = PackedEntry.unpack(one.getValue()).forLog(startOffset, startOffset);
      earlier = entry == null ? earlier : earlier.with(one.getKey(), PackedEntry.pack(entry));
    }
    return earlier;
  }

  /** Returns the number of producers in memory. */
  public int size() {
    return producers.size();
  }

  /** Returns the state of a producer, or null if the producer is unknown, has expired or was evicted. */
  public @Nullable ProducerEntry entry(long producerId) {
    long[] entry = producers.get(producerId);
    return entry == null ? null : PackedEntry.unpack(entry);
  }

  /** Returns a copy of all entries, by producer id. */
  public SortedMap<Long, ProducerEntry> entries() {
    SortedMap<Long, ProducerEntry> all = new TreeMap<>();
    forEach((id, entry) -> all.put(id, entry));
    return all;
  }

  /** Visits all entries in no particular order, without holding a copy of them. */
  public void forEach(BiConsumer<Long, ProducerEntry> action) {
    producers.forEach((id, entry) -> action.accept(id, PackedEntry.unpack(entry)));
  }

  /** Returns the entries whose open transaction started before the cutoff, by producer id. */
  public SortedMap<Long, ProducerEntry> openBefore(long cutoffMs) {
    SortedMap<Long, ProducerEntry> open = new TreeMap<>();
    forEach((id, entry) -> {
      if (entry.hasOpenTransaction() && transactions.startMs(entry.openOffset()) < cutoffMs) {
        open.put(id, entry);
      }
    });
    return open;
  }

  long @Nullable [] packed(long producerId) {
    return producers.get(producerId);
  }

  Map<Long, long[]> packed() {
    return producers;
  }

  /** Returns the time of the last write of each producer without an open transaction. */
  LongStream closedTimestamps() {
    return producers.values().stream().filter(entry -> !PackedEntry.hasOpenTransaction(entry))
        .mapToLong(PackedEntry::lastTimestamp);
  }

  /** Returns the entries without an open transaction whose last write was before the cutoff. */
  Stream<Map.Entry<Long, long[]>> idleBefore(long cutoffMs) {
    return producers.entrySet().stream().filter(one -> !PackedEntry.hasOpenTransaction(one.getValue())
        && PackedEntry.lastTimestamp(one.getValue()) < cutoffMs);
  }

  /** Returns this state with another entry for a producer, or without one if the entry is null. */
  ProducerStates with(long producerId, long @Nullable [] entry) {
    return new ProducerStates(entry == null ? producers.minus(producerId) : producers.plus(producerId, entry),
        transactions);
  }

  ProducerStates with(OpenTransactions nextTransactions) {
    return new ProducerStates(producers, nextTransactions);
  }

  ProducerStates without(Collection<Long> producerIds) {
    return new ProducerStates(producers.minusAll(producerIds), transactions);
  }

  /** Returns this state with the entries and the transactions of a later state. */
  ProducerStates updatedBy(ProducerStates later) {
    return new ProducerStates(producers.isEmpty() ? later.producers : producers.plusAll(later.producers),
        later.transactions);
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
          ProducerEntry.empty(header.epoch()).check(header.producerId(), header);
        }
      }
    }
  }

  /**
   * Like {@link #check}, for one batch of a client that can have several batches in flight. If the log does not know
   * the producer, a batch with a sequence above 0 may have overtaken a batch that was rejected or lost, so the log
   * accepts it only as the client's oldest unacknowledged batch.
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
   * Returns the marker that ends a producer's open transaction without its coordinator. The marker repeats the last
   * serial and both epochs, so the log still accepts the producer's next batch and the coordinator's next marker.
   *
   * @throws OttlaException INVALID_TXN_STATE if no transaction is open, or INVALID_PRODUCER_EPOCH if it has another
   *     epoch
   */
  public TransactionMarker hangingMarker(long producerId, short epoch, boolean commit) {
    ProducerEntry known = entry(producerId);
    if (known == null || !known.hasOpenTransaction()) {
      throw new OttlaException(ErrorCode.INVALID_TXN_STATE,
          "Producer " + producerId + " has no open transaction in this partition.");
    }
    if (known.epoch() != epoch) {
      throw new OttlaException(ErrorCode.INVALID_PRODUCER_EPOCH,
          "The open transaction of producer " + producerId + " has epoch " + known.epoch() + ", not " + epoch + ".");
    }
    return new TransactionMarker(producerId, epoch, known.coordinatorEpoch(), known.serial(), commit);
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

  /** Returns the state after the buffer's remaining batches, with assigned offsets, on a clock that stands at 0. */
  public ProducerStates after(ByteBuffer batches) {
    ProducerStates states = this;
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      TransactionMarker marker = TransactionMarker.read(batches, at);
      ProducerHeader header = ProducerHeader.of(batches, at);
      if (marker != null) {
        states = states.after(marker, BatchFormat.baseOffset(batches, at), 0, _ -> {});
      } else if (header != null) {
        states = states.after(header, 0, 0);
      }
    }
    return states;
  }

  /**
   * Returns the state after a batch.
   *
   * @param startMs the start time of the transaction, if the batch opens one
   */
  ProducerStates after(ProducerHeader header, long writtenMs, long startMs) {
    ProducerEntry known = entryOrEmpty(header.producerId(), header.epoch());
    ProducerEntry next = known.with(header, writtenMs);
    return new ProducerStates(producers.plus(header.producerId(), PackedEntry.pack(next)),
        next.openOffset() == known.openOffset() ? transactions : transactions.opened(next.openOffset(), startMs));
  }

  /** Returns the state after a marker, and reports the transaction if the marker aborts one. */
  ProducerStates after(TransactionMarker marker, long offset, long writtenMs, Consumer<AbortedTransaction> aborted) {
    ProducerEntry known = entryOrEmpty(marker.producerId(), marker.producerEpoch());
    OpenTransactions rest = known.hasOpenTransaction() ? transactions.ended(known.openOffset(), offset) : transactions;
    if (known.hasOpenTransaction() && !marker.commit()) {
      aborted.accept(new AbortedTransaction(marker.producerId(), known.openOffset(), offset,
          Math.min(rest.firstOpenOffset(), offset + 1)));
    }
    return new ProducerStates(
        producers.plus(marker.producerId(), PackedEntry.pack(known.with(marker, offset, writtenMs))), rest);
  }

  private ProducerEntry entryOrEmpty(long producerId, short epoch) {
    ProducerEntry known = entry(producerId);
    return known == null ? ProducerEntry.empty(epoch) : known;
  }

  @Override
  public String toString() {
    return "ProducerStates" + entries();
  }
}
