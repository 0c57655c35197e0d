package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.queue.core.QueueRecordFormat.Totals;
import java.util.List;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.function.LongFunction;

/** The stored form of a {@link QueuePartition}: a header, {@link Pages} of entries, and {@link RunningTotal}s. */
final class StoredPartition {
  private final UUID queueId;
  private final int number;
  private final Pages pages;
  private final RunningTotal losses = new RunningTotal();
  private final RunningTotal filtered = new RunningTotal();
  private final RunningTotal cancelled = new RunningTotal();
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

  /** See {@link RunningTotal#add}. */
  void addLost(long position, long count) {
    losses.add(position, count);
    headerChanged = true;
  }

  long filtered() {
    return filtered.total();
  }

  long cancelled() {
    return cancelled.total();
  }

  void addFiltered(long position, long count) {
    filtered.add(position, count);
    headerChanged = true;
  }

  void addCancelled(long offset) {
    cancelled.add(offset, 1);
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
  void writeChanges(Header header, NavigableMap<Long, Entry> entries, List<StateRecord> out) {
    LongFunction<Totals> totalsUpTo = lastOffset -> new Totals(losses.writeUpTo(lastOffset),
        filtered.writeUpTo(lastOffset), cancelled.writeUpTo(lastOffset));
    pages.writeChanged(header.generation(), entries, totalsUpTo, out);
    if (headerChanged) {
      out.add(new StateRecord(headerKey(), QueueRecordFormat.header(header.generation(), header.next(), header.dead(),
          totalsUpTo.apply(RunningTotal.IN_HEADER))));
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
    restoreTotals(in);
    return header;
  }

  private void restoreTotals(RecordReader in) {
    Totals totals = Totals.read(in);
    losses.restore(totals.lost());
    filtered.restore(totals.filtered());
    cancelled.restore(totals.cancelled());
  }

  /** Reads a page after its generation. Returns its entries, or none unless that is the current generation. */
  List<Entry> restorePage(int slot, RecordReader in, boolean current) {
    long first = in.number();
    List<Entry> stored = QueueRecordFormat.entries(in, first);
    restoreTotals(in);
    pages.restore(slot, first, current && !stored.isEmpty());
    return current ? stored : List.of();
  }
}
