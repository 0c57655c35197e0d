package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import java.util.List;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.function.LongUnaryOperator;

/** The stored form of a {@link QueuePartition}: a header, {@link Pages} of entries, and their {@link Losses}. */
final class StoredPartition {
  private final UUID queueId;
  private final int number;
  private final Pages pages;
  private final Losses losses = new Losses();
  private long filtered;
  private long cancelled;
  private boolean headerChanged;

  record Header(int generation, long next, long dead) {}

  StoredPartition(UUID queueId, int number) {
    this.queueId = queueId;
    this.number = number;
    this.pages = new Pages(queueId, number);
  }

  long lost() {
    return losses.total();
  }

  /** See {@link Losses#add}. */
  void addLost(long position, long count) {
    losses.add(position, count);
    headerChanged = true;
  }

  long filtered() {
    return filtered;
  }

  long cancelled() {
    return cancelled;
  }

  /** Adds to the running totals. Only the header stores them, so a failover can omit the last operation's share. */
  void addDiscarded(long moreFiltered, long moreCancelled) {
    filtered += moreFiltered;
    cancelled += moreCancelled;
    headerChanged = true;
  }

  void markHeaderChanged() {
    headerChanged = true;
  }

  void markChanged(long offset) {
    pages.markChanged(offset);
  }

  void clearPages() {
    pages.clear();
  }

  /**
   * Adds the records for all changes. The header comes last: if a failover loses a suffix of the records, the next
   * offset has not passed a record whose entry is lost.
   */
  void writeChanges(Header header, NavigableMap<Long, Entry> entries, boolean withLosses, List<StateRecord> out) {
    LongUnaryOperator lostUpTo = lastOffset -> {
      long lost = losses.writeUpTo(lastOffset);
      return withLosses ? lost : 0;
    };
    pages.writeChanged(header.generation(), entries, lostUpTo, out);
    if (headerChanged) {
      out.add(new StateRecord(headerKey(), QueueRecordFormat.header(header.generation(), header.next(), header.dead(),
          lostUpTo.applyAsLong(Losses.IN_HEADER), filtered, cancelled)));
      headerChanged = false;
    }
  }

  void writeTombstones(List<StateRecord> out) {
    pages.writeTombstones(out);
    out.add(new StateRecord(headerKey(), null));
  }

  private byte[] headerKey() {
    return QueueRecordFormat.key(QueueRecordFormat.PARTITION, queueId).number(number).bytes();
  }

  Header restoreHeader(RecordReader in) {
    Header header = new Header(in.natural(), in.number(), in.number());
    losses.restore(in.hasMore() ? in.number() : 0);
    if (in.hasMore()) {
      filtered = in.number();
      cancelled = in.number();
    }
    return header;
  }

  /** Reads a page after its generation. Returns its entries, or none unless that is the current generation. */
  List<Entry> restorePage(int slot, RecordReader in, boolean current) {
    long first = in.number();
    List<Entry> stored = QueueRecordFormat.entries(in, first);
    losses.restore(in.hasMore() ? in.number() : 0);
    pages.restore(slot, first, current && !stored.isEmpty());
    return current ? stored : List.of();
  }
}
