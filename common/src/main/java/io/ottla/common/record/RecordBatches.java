package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Utilities for a sequence of whole batches in a buffer, as in a segment, a fetch response or a produce request. */
public final class RecordBatches {
  private RecordBatches() {
  }

  /**
   * Verifies the batches between the buffer's position and limit, including their checksums, and returns views of them.
   * The buffer's position is unchanged.
   *
   * @throws MalformedBatchException if a batch is incomplete or invalid
   */
  public static List<RecordBatch> verified(ByteBuffer buffer) {
    List<RecordBatch> batches = new ArrayList<>();
    int at = buffer.position();
    while (at < buffer.limit()) {
      String problem = BatchValidator.problem(buffer, at, buffer.limit());
      if (problem != null) {
        throw new MalformedBatchException(problem);
      }
      batches.add(new RecordBatch(buffer, at));
      at += BatchFormat.sizeInBytes(buffer, at);
    }
    return batches;
  }

  /**
   * Verifies the batches between the buffer's position and limit, including checksums, without moving the position.
   *
   * @throws MalformedBatchException if a batch is incomplete or invalid
   */
  public static void verify(ByteBuffer buffer) {
    int at = buffer.position();
    while (at < buffer.limit()) {
      String problem = BatchValidator.problem(buffer, at, buffer.limit());
      if (problem != null) {
        throw new MalformedBatchException(problem);
      }
      at += BatchFormat.sizeInBytes(buffer, at);
    }
  }

  /** Returns whether any of the batches between the buffer's position and limit is compressed. Verifies nothing. */
  public static boolean anyCompressed(ByteBuffer buffer) {
    long at = buffer.position();
    while (buffer.limit() - at >= BatchFormat.RECORDS && BatchFormat.hasPlausibleSize(buffer, (int) at)) {
      if ((BatchFormat.attributes(buffer, (int) at) & BatchFormat.COMPRESSION_MASK) != 0) {
        return true;
      }
      at += BatchFormat.sizeInBytes(buffer, (int) at);
    }
    return false;
  }

  /** Returns whether any of the verified batches has records for consumers. */
  public static boolean anyData(ByteBuffer buffer) {
    int at = buffer.position();
    while (at < buffer.limit() && !BatchFormat.hasData(buffer, at)) {
      at += BatchFormat.sizeInBytes(buffer, at);
    }
    return at < buffer.limit();
  }

  /**
   * Verifies the batches between the buffer's position and limit, and returns their records with offsets in
   * {@code [fromOffset, toOffset)}. Both ends are trimmed, because a log read starts at a batch boundary and may extend
   * beyond what the consumer is allowed to see.
   *
   * @throws MalformedBatchException if a batch is incomplete or invalid
   */
  public static List<Record> records(ByteBuffer buffer, long fromOffset, long toOffset) {
    List<Record> records = new ArrayList<>();
    visit(buffer, fromOffset, toOffset, RecordMemory.UNLIMITED, cursor -> records.add(cursor.record()));
    return records;
  }

  /** Passes the records with offsets in {@code [fromOffset, toOffset)} to the visitor, until it returns false. */
  public static void visit(ByteBuffer buffer, long fromOffset, long toOffset, RecordMemory memory,
      Predicate<RecordCursor> visitor) {
    for (RecordBatch batch : verified(buffer)) {
      if (!batch.isControl() && !batch.read(memory, cursor -> visit(cursor, fromOffset, toOffset, visitor))) {
        return;
      }
    }
  }

  private static boolean visit(RecordCursor cursor, long fromOffset, long toOffset, Predicate<RecordCursor> visitor) {
    while (cursor.next()) {
      boolean wanted = cursor.offset() >= fromOffset && cursor.offset() < toOffset;
      if (wanted && !visitor.test(cursor)) {
        return false;
      }
    }
    return true;
  }
}
