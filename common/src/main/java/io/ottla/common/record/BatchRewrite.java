package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replaces single batches among several. Stateless; never moves a buffer's position. */
final class BatchRewrite {
  private BatchRewrite() {
  }

  /** What becomes of a batch, which begins at 0 in its buffer. */
  @FunctionalInterface
  interface Change {
    /** Another batch, or null to leave it as it is. */
    @Nullable
    ByteBuffer of(ByteBuffer batch);
  }

  /**
   * The batches between the buffer's position and limit, changed: a new buffer, or the same if none was, or if they are
   * not sound: the append checks them anyway.
   */
  static ByteBuffer each(ByteBuffer batches, Change change) {
    int count = count(batches);
    List<ByteBuffer> changed = new ArrayList<>(count);
    boolean same = true;
    int size = 0;
    int at = batches.position();
    for (int i = 0; i < count; i++) {
      ByteBuffer batch = batches.slice(at, BatchFormat.sizeInBytes(batches, at));
      ByteBuffer other = change.of(batch);
      ByteBuffer next = other == null ? batch : other;
      same &= other == null;
      size += next.remaining();
      changed.add(next);
      at += batch.remaining();
    }
    if (same) {
      return batches;
    }
    if (count == 1) {
      return changed.getFirst();
    }
    ByteBuffer all = ByteBuffer.allocate(size);
    changed.forEach(all::put);
    return all.flip();
  }

  /** Number of batches if they are whole and sound, otherwise 0. */
  private static int count(ByteBuffer batches) {
    int count = 0;
    int at = batches.position();
    while (at < batches.limit()) {
      if (BatchValidator.problem(batches, at, batches.limit()) != null) {
        return 0;
      }
      at += BatchFormat.sizeInBytes(batches, at);
      count++;
    }
    return count;
  }
}
