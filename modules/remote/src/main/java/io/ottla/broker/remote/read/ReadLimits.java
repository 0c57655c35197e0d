package io.ottla.broker.remote.read;

import io.ottla.broker.remote.bucket.Bucket;
import org.jspecify.annotations.Nullable;

/**
 * The sizes and times of a broker's reads from the bucket.
 *
 * @param cacheBytes the size of the chunk cache on disk
 * @param heapBytes the size of the cache for manifests and indexes
 * @param chunkBytes the size of a download, which must be a multiple of the unit of an object's checksums
 * @param maxPrefetches the number of chunk downloads in progress above which no prefetch starts
 * @param retryMs the pause after a failed download
 */
public record ReadLimits(long cacheBytes, long heapBytes, int chunkBytes, int maxPrefetches, long retryMs) {
  /** A server may read and decompress a whole part of an upload for any range in it, so a chunk is one part. */
  private static final int CHUNK_BYTES = Bucket.PART_BYTES;
  /** With 100 ms to the first byte, this many chunks in flight sustain about 2 GB/s. */
  static final int MAX_WINDOW = 32;
  private static final long RETRY_MS = 500;
  private static final int MIN_CHUNKS = 4_096;

  /** @param bytesPerSecond the rate limit, or null. Prefetches then delay a waiting reader by at most a second. */
  public static ReadLimits of(long cacheBytes, long heapBytes, @Nullable Long bytesPerSecond) {
    return new ReadLimits(cacheBytes, heapBytes, CHUNK_BYTES,
        bytesPerSecond == null ? MAX_WINDOW : Math.clamp(bytesPerSecond / CHUNK_BYTES, 1, MAX_WINDOW), RETRY_MS);
  }

  /** Returns the number of chunks that the cache may hold, however small they are. */
  int maxChunks() {
    return Math.clamp(2 * (cacheBytes / chunkBytes), MIN_CHUNKS, Integer.MAX_VALUE);
  }

  /** Returns the number of download threads. Their chunks fill at most half of the cache, so each finds space. */
  int threads() {
    return Math.clamp(cacheBytes / chunkBytes / 2, 1, MAX_WINDOW * 3 / 2);
  }
}
