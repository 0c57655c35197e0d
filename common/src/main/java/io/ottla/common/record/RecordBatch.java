package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A zero-copy view of one whole batch in a buffer. It is valid only as long as the buffer's bytes do not change. The
 * iterator decodes the records into objects; {@link #cursor} decodes them without allocating.
 */
public final class RecordBatch implements Iterable<Record> {
  private static final Object LARGE_RECORDS = new Object();

  private final ByteBuffer buffer;
  private final int at;

  /** The caller must have checked, as {@link BatchValidator#problem} does, that a whole batch starts at {@code at}. */
  RecordBatch(ByteBuffer buffer, int at) {
    this.buffer = buffer;
    this.at = at;
  }

  public long baseOffset() {
    return BatchFormat.baseOffset(buffer, at);
  }

  public long lastOffset() {
    return BatchFormat.lastOffset(buffer, at);
  }

  /** Returns the first offset after this batch. */
  public long nextOffset() {
    return lastOffset() + 1;
  }

  public int count() {
    return BatchFormat.count(buffer, at);
  }

  /** Returns the size of the whole batch, including its header. */
  public int sizeInBytes() {
    return BatchFormat.sizeInBytes(buffer, at);
  }

  /** Returns the epoch of the leader that appended the batch. */
  public int partitionLeaderEpoch() {
    return BatchFormat.partitionLeaderEpoch(buffer, at);
  }

  /** Returns the largest timestamp in the batch, in milliseconds since the epoch. */
  public long maxTimestamp() {
    return BatchFormat.maxTimestamp(buffer, at);
  }

  /** Returns the time after which the batch's tombstones may be removed, if the log cleaner has set it. */
  public OptionalLong deleteHorizonMs() {
    return (BatchFormat.attributes(buffer, at) & BatchFormat.DELETE_HORIZON_BIT) == 0
        ? OptionalLong.empty()
        : OptionalLong.of(baseTimestamp());
  }

  /** Returns the timestamp to which the records' timestamp deltas are relative. */
  long baseTimestamp() {
    return buffer.getLong(at + BatchFormat.BASE_TIMESTAMP);
  }

  /** Returns the id of the idempotent producer, or -1. */
  public long producerId() {
    return BatchFormat.producerId(buffer, at);
  }

  /** Returns the epoch of the idempotent producer, or -1. */
  public short producerEpoch() {
    return buffer.getShort(at + BatchFormat.PRODUCER_EPOCH);
  }

  /** Returns the sequence number of the first record, or -1. */
  public int baseSequence() {
    return buffer.getInt(at + BatchFormat.BASE_SEQUENCE);
  }

  public Compression compression() {
    return Compression.ofAttributes(BatchFormat.attributes(buffer, at));
  }

  /** Returns the batch's deduplication marker, or null if it has none. */
  public @Nullable WriteGuard guard() {
    return GuardFormat.of(buffer, at);
  }

  /** Returns whether the batch contains a control record instead of data. */
  public boolean isControl() {
    return (BatchFormat.attributes(buffer, at) & BatchFormat.CONTROL_BIT) != 0;
  }

  /** Returns whether the batch belongs to a transaction: it holds either records or the marker that ends it. */
  public boolean isTransactional() {
    return BatchFormat.isTransactional(buffer, at);
  }

  /** Returns a read-only view of the batch's bytes. */
  public ByteBuffer bytes() {
    return buffer.slice(at, sizeInBytes()).asReadOnlyBuffer();
  }

  /**
   * Returns a cursor that iterates over the records without allocating an object for each.
   *
   * @throws MalformedBatchException if the batch is compressed and cannot be decompressed
   */
  public RecordCursor cursor() {
    return new RecordCursor(buffer, at);
  }

  /** Like {@link #cursor()}, for a caller that reserves the memory of unusually large records. */
  public RecordCursor cursor(Expansion expansion) {
    return new RecordCursor(buffer, at, expansion);
  }

  /** Reads the records of a batch. It must not keep the cursor, or wait for a thread that reads another batch. */
  public interface Reader<T extends @Nullable Object, E extends Exception> {
    T read(RecordCursor cursor) throws E;
  }

  /**
   * Passes a cursor to the reader. If the records expand beyond {@link Expansion#USUAL_BYTES}, the sum of their
   * compressed and uncompressed size is reserved first. In the whole process, only one such batch is read at a time.
   *
   * @throws MalformedBatchException if the batch is compressed and cannot be decompressed
   */
  public <T extends @Nullable Object, E extends Exception> T read(RecordMemory memory, Reader<T, E> reader) throws E {
    RecordCursor usual;
    try {
      usual = cursor(Expansion.USUAL);
    } catch (RecordsTooLargeException e) {
      ByteBuffer stored = buffer.slice(at + BatchFormat.RECORDS, sizeInBytes() - BatchFormat.RECORDS);
      // The reservation may wait, so it is made outside the lock.
      Runnable release =
          memory.reserve((long) RecordCodec.size(compression(), stored, Expansion.MAX_BYTES) + sizeInBytes());
      try {
        synchronized (LARGE_RECORDS) {
          return reader.read(cursor());
        }
      } finally {
        release.run();
      }
    }
    return reader.read(usual);
  }

  @Override
  public Iterator<Record> iterator() {
    RecordCursor cursor = cursor();
    return new Iterator<>() {
      private boolean hasNext = cursor.next();

      @Override
      public boolean hasNext() {
        return hasNext;
      }

      @Override
      public Record next() {
        if (!hasNext) {
          throw new NoSuchElementException();
        }
        Record record = cursor.record();
        hasNext = cursor.next();
        return record;
      }
    };
  }

  @Override
  public String toString() {
    return "RecordBatch[" + baseOffset() + ".." + lastOffset() + ", epoch " + partitionLeaderEpoch() + "]";
  }
}
