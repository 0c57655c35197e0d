package io.ottla.broker.gateway.fetch;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.RecordCursor;
import java.util.List;

/** The records of one answer: as many as were asked for, or as there is memory for, but at least one. One thread. */
public final class RecordPage {
  /** Memory is taken in steps, since all requests share it. */
  private static final int STEP = 64 * 1024;

  private final int maxBytes;
  private final int maxRecords;
  private final HeldMemory memory;
  private final PackedRecords.Builder records = new PackedRecords.Builder();
  private long lastOffset;
  private long bytes;
  private long size;
  private long taken;
  private boolean full;

  public RecordPage(int maxBytes, int maxRecords, HeldMemory memory) {
    this.maxBytes = maxBytes;
    this.maxRecords = maxRecords;
    this.memory = memory;
  }

  /**
   * Adds a record; false if it did not, and the page is complete.
   *
   * @throws io.ottla.common.error.OttlaException BUSY when there is no memory even for the first
   */
  public boolean add(RecordCursor record) {
    long more = (long) Math.max(0, record.keySize()) + Math.max(0, record.valueSize());
    boolean first = count() == 0;
    if (!first && (count() == maxRecords || bytes + more > maxBytes)) {
      full = true;
      return false;
    }
    List<Header> headers = record.headers();
    long larger = size + ObjectSize.of(more, headers);
    if (larger > taken && !take(larger + STEP, first)) {
      full = true;
      return false;
    }
    size = larger;
    bytes += more;
    records.add(record, headers);
    lastOffset = record.offset();
    return true;
  }

  /**
   * The page ends while there is still twice as much room as it has, so that many readers get smaller pages before one
   * gets none.
   */
  private boolean take(long wanted, boolean first) {
    if (first) {
      memory.add(wanted);
    } else if (memory.room() - memory.bytes() < 2 * wanted || !memory.tryHold(memory.bytes() + wanted - taken)) {
      return false;
    }
    taken = wanted;
    return true;
  }

  public PackedRecords records() {
    return records.build();
  }

  int count() {
    return records.count();
  }

  public long lastOffset() {
    return lastOffset;
  }

  /** Bytes of keys and values. */
  long bytes() {
    return bytes;
  }

  /** Whether a record found no room. */
  boolean isFull() {
    return full || count() == maxRecords;
  }

  /** Memory held for the records so far. */
  long taken() {
    return taken;
  }

  /** Bytes that the records take, about. */
  public long sizeInMemory() {
    return Math.min(taken, size + records.spareBytes());
  }

}
