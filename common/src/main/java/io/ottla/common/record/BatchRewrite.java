package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies a transformation to each batch in a buffer. It never moves a buffer's position. */
final class BatchRewrite {
  private BatchRewrite() {
  }

  /** A transformation of one batch, which starts at position 0 of its buffer. */
  @FunctionalInterface
  interface Change {
    /** Returns the replacement batch, or null to leave the batch unchanged. */
    @Nullable
    ByteBuffer of(ByteBuffer batch);
  }

  /**
   * Transforms the batches between the buffer's position and limit, and returns them in a new buffer. Returns the same
   * buffer if no batch changed, or if a batch is invalid, which the append rejects later.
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

  /** Returns the number of batches, or 0 if any batch is incomplete or invalid. */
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
