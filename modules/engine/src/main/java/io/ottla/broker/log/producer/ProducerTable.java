package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.ProducerHeader;
import io.ottla.common.record.TransactionMarker;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the producers of one log in two tiers: a {@link ProducerStates} in memory, which is charged to the
 * {@link ProducerBudget}, and the {@link EvictedProducers} on disk. An eviction loses nothing, because an entry leaves
 * memory only after it is durable on disk. Only the log's appending thread may make changes; any thread may read.
 */
final class ProducerTable {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerTable.class);
  /** The least growth between two attempts of {@link #relieve}, each of which reads all entries. */
  private static final int MIN_GROWTH = 16;

  private final ProducerBudget budget;
  private final EvictedProducers evicted;
  private volatile ProducerStates states = ProducerStates.EMPTY;
  /** A lower bound for the last write of the producers in memory that have no open transaction. */
  private volatile long oldestMs = Long.MAX_VALUE;
  private int sizeAfterEviction;

  ProducerTable(ProducerBudget budget, EvictedProducers evicted) {
    this.budget = budget;
    this.evicted = evicted;
  }

  ProducerStates states() {
    return states;
  }

  /** Replaces the state in memory with any other. */
  void replace(ProducerStates next) {
    publish(next);
    oldestMs = next.closedTimestamps().min().orElse(Long.MAX_VALUE);
    sizeAfterEviction = Math.min(sizeAfterEviction, next.size());
  }

  private void publish(ProducerStates next) {
    int growth = next.size() - states.size();
    if (growth != 0) {
      budget.addEntries(growth);
    }
    states = next;
  }

  private void publish(ProducerStates next, long writtenMs) {
    publish(next);
    if (writtenMs < oldestMs) {
      oldestMs = writtenMs;
    }
  }

  /** Returns the state in memory, with the producer's entry even if it was evicted. */
  ProducerStates statesWith(long producerId) throws IOException {
    ProducerStates current = states; // read first: an eviction publishes its file before it changes the state
    long[] entry = evictedEntry(current, producerId);
    return entry == null ? current : current.with(producerId, entry);
  }

  private long @Nullable [] evictedEntry(ProducerStates current, long producerId) throws IOException {
    return evicted.isEmpty() || producerId < 0 || current.packed(producerId) != null ? null : evicted.find(producerId);
  }

  /**
   * Moves a producer back into memory if it was evicted, before its batch at {@code offset} is applied. During a
   * replay, the evicted entry can already include that batch and later ones.
   */
  void restore(long producerId, long offset) throws IOException {
    long[] packed = evictedEntry(states, producerId);
    ProducerEntry entry = packed == null ? null : PackedEntry.unpack(packed).below(offset);
    if (entry != null) {
      publish(states.with(producerId, PackedEntry.pack(entry)), entry.lastTimestamp());
    }
  }

  /** Returns whether a producer is evicted, and its last batch or marker is in {@code [fromOffset, toOffset)}. */
  boolean isEvictedWithin(long producerId, long fromOffset, long toOffset) throws IOException {
    long[] packed = evictedEntry(states, producerId);
    long last = packed == null ? -1 : PackedEntry.unpack(packed).lastOffset();
    return last >= fromOffset && last < toOffset;
  }

  void apply(ProducerHeader header, long writtenMs, long startMs) {
    publish(states.after(header, writtenMs, startMs), writtenMs);
  }

  void apply(TransactionMarker marker, long offset, long writtenMs, Consumer<AbortedTransaction> aborted) {
    publish(states.after(marker, offset, writtenMs, aborted), writtenMs);
  }

  /** Drops the ended transactions whose markers are below the high watermark. */
  void committed(long highWatermark) {
    if (states.transactions().hasMarkerBelow(highWatermark)) {
      states = states.with(states.transactions().committed(highWatermark));
    }
  }

  boolean mayHaveIdleBefore(long cutoffMs) {
    return oldestMs < cutoffMs;
  }

  /** Evicts the producers without an open transaction whose last write was before the cutoff. */
  void evict(long cutoffMs) throws IOException {
    evict(states.idleBefore(cutoffMs).toList());
  }

  private void evict(List<Map.Entry<Long, long[]>> victims) throws IOException {
    for (int from = 0; from < victims.size(); from += EvictedProducers.MAX_RUN_ENTRIES) {
      Map<Long, long[]> run = victims.stream().skip(from).limit(EvictedProducers.MAX_RUN_ENTRIES)
          .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
      evicted.add(run);
      publish(states.without(run.keySet()));
      budget.evicted(run.size());
    }
    replace(states);
  }

  /** Evicts entries if this log has grown while the budget is nearly used up. A full disk only defers the eviction. */
  void relieve() throws IOException {
    if (states.size() < sizeAfterEviction + Math.max(MIN_GROWTH, sizeAfterEviction / 8) || !budget.isNearMaximum()) {
      return;
    }
    try {
      evict(budget.activeFromMs());
      if (budget.isAboveHardLimit()) {
        evict(states.idleBefore(Long.MAX_VALUE)
            .sorted(Comparator.comparingLong(one -> PackedEntry.lastTimestamp(one.getValue())))
            .limit(states.size() / 2).toList());
      }
    } catch (StorageFullException e) {
      LOG.debug("no disk space for evicted producers: {}", e.getMessage());
    }
    sizeAfterEviction = states.size();
  }

  boolean isExpiryDue(long cutoffMs) {
    return cutoffMs != ProducerBudget.NO_CUTOFF
        && Math.min(oldestMs, evicted.oldestRunMs()) < cutoffMs - budget.expirySlackMs();
  }

  /** Forgets the producers without an open transaction whose last write was before the cutoff. */
  void expire(long cutoffMs) throws IOException {
    evicted.expire(cutoffMs); // first, so that an older evicted entry does not take the place of an expired one
    replace(states.without(states.idleBefore(cutoffMs).map(Map.Entry::getKey).toList()));
  }
}
