package io.ottla.broker.records.fetch;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Header;
import io.ottla.common.record.ObjectSize;
import io.ottla.common.record.PackedRecords;
import io.ottla.common.record.RecordCursor;
import java.util.List;

/**
 * Collects the records of one response, up to the request's limits and the available memory. A page always accepts its
 * first record. Not thread-safe.
 */
public final class RecordPage {
  /** Memory is reserved in steps of this size, because all requests share the budget. */
  private static final int STEP = 64 * 1024;

  private final int maxBytes;
  private final int maxRecords;
  private final long maxHeapBytes;
  private final HeldMemory memory;
  private final PackedRecords.Builder records = new PackedRecords.Builder();
  private long bytes;
  private long size;
  private long reserved;
  private boolean full;

  public RecordPage(int maxBytes, int maxRecords, HeldMemory memory) {
    this(maxBytes, maxRecords, Long.MAX_VALUE, memory);
  }

  /** @param maxHeapBytes the limit on the records' heap size, which includes their headers */
  RecordPage(int maxBytes, int maxRecords, long maxHeapBytes, HeldMemory memory) {
    this.maxHeapBytes = maxHeapBytes;
    this.maxBytes = maxBytes;
    this.maxRecords = maxRecords;
    this.memory = memory;
  }

  /**
   * Adds a record, or returns false without adding it if the page is full.
   *
   * @throws io.ottla.common.error.OttlaException BUSY if no memory is available even for the first record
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
    if ((!first && larger > maxHeapBytes) || (larger > reserved && !reserve(larger + STEP, first))) {
      full = true;
      return false;
    }
    size = larger;
    bytes += more;
    records.add(record, headers);
    return true;
  }

  /**
   * Reserves memory for the page. After its first record, the page grows only while the free memory is at least twice
   * the page's size. Under load, many readers therefore get smaller pages before any reader is rejected.
   */
  private boolean reserve(long wanted, boolean first) {
    if (first) {
      memory.add(wanted);
    } else if (memory.available() - memory.bytes() < 2 * wanted
        || !memory.tryHold(memory.bytes() + wanted - reserved)) {
      return false;
    }
    reserved = wanted;
    return true;
  }

  public PackedRecords records() {
    return records.build();
  }

  int count() {
    return records.count();
  }

  /** Returns the total size of the keys and values. */
  long bytes() {
    return bytes;
  }

  /** Returns whether a record did not fit or the record limit is reached. */
  boolean isFull() {
    return full || count() == maxRecords;
  }

  long reserved() {
    return reserved;
  }

  /** Returns the estimated heap size of the records in bytes. */
  public long sizeInMemory() {
    return Math.min(reserved, size + records.spareBytes());
  }

}
