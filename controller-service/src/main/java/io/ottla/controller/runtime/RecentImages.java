package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the most recent committed images, by index, so that two controllers can be compared at an index that
 * both still have. One thread writes, and any thread may read.
 */
public final class RecentImages {
  private static final int KEPT = 1_024;
  /** Old images retain deleted state, such as large schemas, so the size of their entries is limited too. */
  static final long MAX_ENTRY_BYTES = 8 * 1024 * 1024;

  private final AtomicReferenceArray<@Nullable MetadataImage> ring = new AtomicReferenceArray<>(KEPT);
  private final int[] entryBytes = new int[KEPT];
  private long oldest;
  private long next;
  private long totalBytes;

  /** Replaces all images by one from a snapshot, which shares no state with them. */
  void reset(MetadataImage image) {
    while (oldest < next) {
      dropOldest();
    }
    oldest = image.index();
    next = image.index();
    add(image, 0);
  }

  /** Adds the image of the next entry, which has the given size. */
  void add(MetadataImage image, int bytes) {
    while (oldest < next && (next - oldest >= KEPT || totalBytes + bytes > MAX_ENTRY_BYTES)) {
      dropOldest();
    }
    int slot = (int) (next++ % KEPT);
    ring.set(slot, image);
    entryBytes[slot] = bytes;
    totalBytes += bytes;
  }

  private void dropOldest() {
    int slot = (int) (oldest++ % KEPT);
    ring.set(slot, null);
    totalBytes -= entryBytes[slot];
  }

  /** Returns the image at the given index, if it is still in the buffer. */
  public Optional<MetadataImage> at(long index) {
    MetadataImage image = index < 0 ? null : ring.get((int) (index % KEPT));
    return image != null && image.index() == index ? Optional.of(image) : Optional.empty();
  }
}
