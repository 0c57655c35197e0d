package io.ottla.broker.remote.read;

import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import java.nio.ByteBuffer;

/**
 * Walks over the batches of one object in the chunk cache. The download has verified each chunk, so an invalid batch
 * means that the cache's file is corrupt, and its chunk is downloaded again. Not thread-safe.
 */
final class ObjectCursor {
  /** Headers are read through a window, so that small batches do not cost a system call each. */
  private static final int WINDOW_BYTES = 16 * 1024;

  private final ChunkCache cache;
  private final RemoteObject object;
  private final long startPosition;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowPosition;
  private long position;
  private int size;
  private long nextOffset = -1;

  /** Creates a cursor that is before the batch at a position. */
  ObjectCursor(ChunkCache cache, RemoteObject object, long position) {
    this.cache = cache;
    this.object = object;
    this.startPosition = position;
    this.position = position;
    this.windowPosition = position;
  }

  /** Moves to the next batch, and returns false at the end of the object. */
  boolean next() {
    position += size;
    size = 0;
    if (position == object.size()) {
      require(nextOffset == object.endOffset(), position);
      return false;
    }
    long headerEnd = position + BatchFormat.RECORDS;
    require(headerEnd <= object.size(), headerEnd);
    if (headerEnd > windowPosition + window.capacity()) {
      cache.require(object, startPosition, position, headerEnd);
      long end = cache.cachedEnd(object, headerEnd, Math.min(object.size(), position + WINDOW_BYTES));
      window = ByteBuffer.allocate((int) (end - position));
      windowPosition = position;
      cache.read(object, position, window);
    }
    size = BatchFormat.sizeInBytes(window, at());
    require(size >= BatchFormat.RECORDS && size <= object.size() - position
        && (nextOffset < 0 || baseOffset() == nextOffset), headerEnd);
    nextOffset = BatchFormat.lastOffset(window, at()) + 1;
    return true;
  }

  /** Moves to the batch that contains an offset of the object. */
  void seek(long offset) {
    boolean found = next();
    while (found && nextOffset <= offset) {
      found = next();
    }
    require(found && baseOffset() <= offset, position + 1);
  }

  long position() {
    return position;
  }

  int size() {
    return size;
  }

  long baseOffset() {
    return BatchFormat.baseOffset(window, at());
  }

  long nextOffset() {
    return nextOffset;
  }

  /** Returns whether the batch has a record with this timestamp or a later one. */
  boolean reaches(long timestamp) {
    return BatchFormat.hasData(window, at()) && BatchFormat.maxTimestamp(window, at()) >= timestamp;
  }

  /** Returns how many bytes to pass to {@link #read}: the whole batch, and what is cached of the limit after it. */
  int available(int maxBytes) {
    cache.require(object, startPosition, position, position + size);
    return (int) (cache.cachedEnd(object, position + size, Math.min(object.size(), position + Math.max(size, maxBytes)))
        - position);
  }

  /**
   * Reads and verifies the whole batches that lie within {@code bytes} from this one and end below an offset. Sets
   * {@link #nextOffset} to their end, so the cursor cannot continue if they are more than this batch.
   */
  ByteBuffer read(int bytes, long upTo) {
    ByteBuffer batches = ByteBuffer.allocate(bytes);
    cache.read(object, position, batches);
    int end = size;
    while (bytes - end >= BatchFormat.RECORDS) {
      int length = BatchFormat.sizeInBytes(batches, end);
      // A batch's checksum does not cover its base offset.
      require(length >= BatchFormat.RECORDS && BatchFormat.baseOffset(batches, end) == nextOffset, position + bytes);
      if (length > bytes - end || BatchFormat.lastOffset(batches, end) >= upTo) {
        break;
      }
      nextOffset = BatchFormat.lastOffset(batches, end) + 1;
      end += length;
    }
    try {
      RecordBatches.verify(batches.position(0).limit(end));
    } catch (MalformedBatchException e) {
      throw cache.discard(object, startPosition, position + bytes);
    }
    return batches;
  }

  private int at() {
    return (int) (position - windowPosition);
  }

  private void require(boolean valid, long endPosition) {
    if (!valid) {
      throw cache.discard(object, startPosition, endPosition);
    }
  }
}
