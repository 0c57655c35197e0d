package io.ottla.broker.remote.read;

import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.error.OttlaException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.function.Supplier;

/**
 * Adaptive read-ahead, which continues across objects. Readers are anonymous, so the window belongs to a chunk: a read
 * of one chunk gives the following chunk a larger window. Thread-safe.
 */
final class Prefetcher {
  private static final int FIRST_WINDOW = 2;
  private static final int GROWTH = 4;
  private static final int MAX_WINDOWS = 4_096;

  private final ChunkCache cache;
  private final ReadLimits limits;
  private final LinkedHashMap<Chunk, Integer> windows = new LinkedHashMap<>(16, 0.75f, true);

  Prefetcher(ChunkCache cache, ReadLimits limits) {
    this.cache = cache;
    this.limits = limits;
  }

  /**
   * Reports a read of a chunk, and starts the downloads of the chunks that follow it.
   *
   * @param bulk whether the read is large enough to suggest a sequential reader, even if it is the reader's first
   * @param later returns the objects after the chunk's object
   */
  synchronized void onRead(Chunk current, boolean bulk, Supplier<Iterator<RemoteObject>> later) {
    int window = windows.getOrDefault(current, bulk ? FIRST_WINDOW : 0);
    Iterator<RemoteObject> objects = later.get();
    Chunk chunk = current;
    try {
      for (int i = 0; i < Math.max(1, window) && (chunk.end() < chunk.object().size() || objects.hasNext()); i++) {
        chunk = chunk.end() < chunk.object().size() ? cache.chunkAt(chunk.object(), chunk.end())
            : cache.chunkAt(objects.next(), 0);
        if (i == 0) {
          widen(chunk, Math.clamp((long) GROWTH * window, FIRST_WINDOW, ReadLimits.MAX_WINDOW));
        }
        if (i >= window || cache.downloadsInProgress() >= limits.maxPrefetches() || !cache.prefetch(chunk)) {
          return;
        }
      }
    } catch (OttlaException e) {
      // The next page of the manifest is not cached. Its download has started, and a later read continues here.
    }
  }

  /** Returns whether a reader has recently requested the chunk before this one. */
  synchronized boolean followsRead(Chunk chunk) {
    return windows.containsKey(chunk);
  }

  private void widen(Chunk chunk, int window) {
    windows.merge(chunk, window, Math::max);
    if (windows.size() > MAX_WINDOWS) {
      windows.remove(windows.firstEntry().getKey());
    }
  }
}
