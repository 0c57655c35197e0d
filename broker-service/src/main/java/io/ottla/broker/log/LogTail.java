package io.ottla.broker.log;

import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a log that are not durable yet. All lie in the active segment, since a roll forces.
 *
 * @param position where they begin there
 */
record LogTail(LogView view, int position) {
  boolean isEmpty() {
    return position == view.activeSize();
  }

  /**
   * Null when they are more than that, or cannot be read as they were written: a force of the segment then tells what
   * is wrong with it.
   */
  @Nullable
  ByteBuffer read(int maxBytes) {
    int size = view.activeSize() - position;
    if (size > maxBytes) {
      return null;
    }
    ByteBuffer batches = ByteBuffer.allocate(size);
    try {
      if (view.active().file().read(batches, position) < size) {
        return null;
      }
      RecordBatches.verify(batches.flip());
      return batches;
    } catch (IOException | MalformedBatchException e) {
      return null;
    }
  }
}
