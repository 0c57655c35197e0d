package io.ottla.controller.runtime;

import io.ottla.common.metadata.MetadataImage;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A ring buffer of the most recent committed images, by index, so that two controllers can be compared at an index that
 * both still have. One thread writes, and any thread may read.
 */
public final class RecentImages {
  private static final int KEPT = 1_024;

  private final AtomicReferenceArray<MetadataImage> ring = new AtomicReferenceArray<>(KEPT);

  void add(MetadataImage image) {
    ring.set((int) (image.index() % KEPT), image);
  }

  /** Returns the image at the given index, if it is still in the buffer. */
  public Optional<MetadataImage> at(long index) {
    MetadataImage image = index < 0 ? null : ring.get((int) (index % KEPT));
    return image != null && image.index() == index ? Optional.of(image) : Optional.empty();
  }
}
