package io.ottla.broker.log;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.log.segment.LogView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A write-through cache of a log's newest append. The journal and each follower need these bytes within milliseconds,
 * and would otherwise search, read and verify them again. The copy belongs to one {@link LogView}, so every change of
 * the log invalidates it. Only the appending thread may store a copy; any thread may read or release it.
 */
public final class LastAppend {
  /** The largest append that is copied. The cost of reading a larger one is mostly that of its bytes. */
  static final int MAX_BYTES = 128 * 1024;

  private final HeapAccount memory;
  private final AtomicReference<@Nullable Copy> copy = new AtomicReference<>();

  private record Copy(LogView view, long baseOffset, ByteBuffer batches) {}

  LastAppend(HeapAccount memory) {
    this.memory = memory;
  }

  /** Copies the validated batches with which {@code view} ends, unless they are large or the memory is used up. */
  void store(LogView view, long baseOffset, ByteBuffer batches, int maxBytes) {
    releaseUpTo(Long.MAX_VALUE);
    int bytes = batches.remaining();
    if (bytes <= maxBytes && batches.hasArray() && memory.fits(bytes)) {
      int from = batches.arrayOffset() + batches.position();
      memory.add(bytes);
      copy.set(new Copy(view, baseOffset, ByteBuffer.wrap(Arrays.copyOfRange(batches.array(), from, from + bytes))));
    }
  }

  /** Returns the batches from the offset to the end of the view if they are cached. The caller must not change them. */
  @SuppressWarnings("ReferenceEquality") // the log publishes a new instance for each change
  @Nullable
  ByteBuffer get(LogView view, long offset) {
    Copy current = copy.get();
    return current != null && current.view() == view && current.baseOffset() == offset ? current.batches().duplicate()
        : null;
  }

  /** Releases the copy if it ends at or before the offset. */
  public void releaseUpTo(long offset) {
    Copy current = copy.get();
    if (current != null && current.view().logEndOffset() <= offset && copy.compareAndSet(current, null)) {
      memory.add(-current.batches().capacity());
    }
  }
}
