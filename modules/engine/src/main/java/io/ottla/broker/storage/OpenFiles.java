package io.ottla.broker.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * A cache of file descriptors for the segment files of one log directory, with second-chance (CLOCK) eviction. An
 * evicted file stays usable and opens itself again on its next use. Files without unflushed writes, such as those of
 * sealed segments, are evicted first. A file is never evicted during an operation, so concurrent operations can exceed
 * the limit briefly. Thread-safe.
 */
class OpenFiles {
  /** The maximum number of eviction attempts. An attempt fails if the selected file comes into use meanwhile. */
  private static final int ATTEMPTS = 8;

  private final int limit;
  /** The open files, in the order in which they are considered for eviction. Guarded by {@code this}. */
  private final LinkedHashSet<NioSegmentFile> open = new LinkedHashSet<>();

  OpenFiles(int limit) {
    this.limit = limit;
  }

  synchronized void opened(NioSegmentFile file) {
    open.add(file);
  }

  synchronized void closed(NioSegmentFile file) {
    open.remove(file);
  }

  synchronized int count() {
    return open.size();
  }

  /** Evicts files until one more can be opened within the limit. The caller must not hold the lock of any file. */
  void ensureCapacity() {
    boolean evicted = true;
    while (evicted && count() >= limit) {
      evicted = evictOne();
    }
  }

  /** Closes the descriptor of one idle file. Returns false if all files are in use. */
  boolean evictOne() {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      NioSegmentFile victim = nextVictim();
      if (victim == null) {
        return false;
      }
      if (victim.evict()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Selects an idle file to evict, or returns null if there is none. The first sweep clears the recently-used flags,
   * the second accepts any file without unflushed writes, and the third also accepts a file that needs a flush.
   */
  private synchronized @Nullable NioSegmentFile nextVictim() {
    int size = open.size();
    for (long step = 0; step < 3L * size; step++) {
      NioSegmentFile file = open.removeFirst();
      open.addLast(file);
      boolean recent = file.takeRecentUse() && step < size;
      if (!recent && file.isIdle() && (!file.isDirty() || step >= 2L * size)) {
        return file;
      }
    }
    return null;
  }

  /** Flushes a channel. Tests override this method to inject failures. */
  void flush(FileChannel channel, boolean metadata) throws IOException {
    channel.force(metadata);
  }
}
