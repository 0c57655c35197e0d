package io.ottla.broker.remote.read;

import io.ottla.broker.partition.RemotePending;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.read.ChunkPins.Admission;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.common.disk.DirectoryIo;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The LRU cache of chunks on disk. It has its own bulkhead for file I/O, so its failures and stalls never affect a log
 * directory. Methods throw like {@link Downloads#get} instead of waiting for the bucket. Thread-safe.
 */
final class ChunkCache implements AutoCloseable {
  /** Where chunks come from. */
  record Source(Bucket bucket, RateLimit rate, Indexes indexes, RemoteStatus status) {}

  private final Source source;
  private final ReadLimits limits;
  private final DownloadScheduler scheduler;
  private final DownloadScheduler.Pool cleanup;
  private final ChunkFiles files;
  private final DirectoryIo io;
  private final ChunkPins pins;
  private final Downloads<Chunk, ChunkFiles.Stored> chunks;

  ChunkCache(Source source, Path directory, ReadLimits limits, DownloadScheduler scheduler,
      DownloadFailure.Reporter reporter) {
    this.source = source;
    this.limits = limits;
    this.scheduler = scheduler;
    this.files = new ChunkFiles(directory);
    this.io = new DirectoryIo(directory.toString(), scheduler.clock());
    this.pins = new ChunkPins(limits, scheduler.clock());
    this.chunks = new Downloads<>(new Downloads.Shape<>("ottla-remote-read", limits.threads(), limits.cacheBytes(),
        limits.maxChunks(), ChunkFiles.Stored::length, stored -> ChunkFiles.delete(stored.path()), pins::isPinned),
        scheduler, limits.retryMs(), reporter);
    this.cleanup = scheduler.newPool("ottla-remote-cache", 1);
    cleanup.execute(files::prepare); // a slow disk must not delay the broker's start
  }

  Chunk chunkAt(RemoteObject object, long position) {
    return Chunk.at(object, position, limits.chunkBytes());
  }

  /** Runs a task that calls {@link #read}, on a thread that may block in the file system. */
  <T> T reading(Supplier<T> task, Consumer<CompletableFuture<?>> onAbandoned) {
    try {
      return io.requestOrAbandon(task, onAbandoned);
    } catch (OttlaException e) {
      throw e.code() != ErrorCode.LEADER_NOT_AVAILABLE ? e : ErrorCode.REMOTE_STORAGE_UNAVAILABLE
          .exception("The records are in tiered storage, and the disk of the broker's chunk cache does not respond.");
    }
  }

  /** Returns where the cached bytes that follow a position end, up to a limit. */
  long cachedEnd(RemoteObject object, long position, long limit) {
    long end = position;
    while (end < limit && chunks.peek(chunkAt(object, end)) != null) {
      end = chunkAt(object, end).end();
    }
    return Math.min(end, limit);
  }

  /**
   * Throws unless all of the range is cached, and starts all missing downloads if the cache has space for them.
   *
   * @param start where the read has started. Its retry starts there too, so the chunks from there on are pinned.
   */
  void require(RemoteObject object, long start, long position, long end) {
    long needed = chunkAt(object, end - 1).end() - chunkAt(object, position).position();
    if (needed > limits.cacheBytes()) {
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("A batch in tiered storage needs " + needed
          + " bytes of the chunk cache. Raise remote.storage.cache.bytes, which is " + limits.cacheBytes() + ".");
    }
    admit(range(object, start, end), cachedEnd(object, position, end) == end);
    RemotePending first = null;
    for (long at = position; at < end; at = chunkAt(object, at).end()) {
      try {
        get(chunkAt(object, at));
      } catch (RemotePending e) {
        first = first == null ? e : first;
      } catch (OttlaException e) {
        pins.release(chunkAt(object, at)); // a corrupt chunk needs no space
        throw e;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private void admit(List<Chunk> range, boolean cached) {
    Admission admission = pins.acquire(range, cached);
    if (admission != Admission.ADMITTED) {
      throw new RemotePending(
          admission == Admission.WAITING ? ErrorCode.REMOTE_READ_PENDING : ErrorCode.REMOTE_STORAGE_UNAVAILABLE,
          "The records are in tiered storage, and other reads occupy the broker's chunk cache. Retry the request, or "
              + "raise remote.storage.cache.bytes.",
          scheduler.after(limits.retryMs() / 5));
    }
  }

  /**
   * Reports a successful read; see {@link ChunkPins#onRead}.
   *
   * @param next the position at which the reader's next read starts, or the object's size
   */
  void onRead(RemoteObject object, long start, long next, int bytes, boolean sequential) {
    pins.onRead(range(object, start, Math.max(start + 1, next)), next < object.size() ? chunkAt(object, next) : null,
        bytes, sequential);
  }

  void onSearched(RemoteObject object, long start, long end) {
    pins.onSearched(range(object, start, end));
  }

  private List<Chunk> range(RemoteObject object, long start, long end) {
    List<Chunk> range = new ArrayList<>();
    for (long at = start; at < end; at = range.getLast().end()) {
      range.add(chunkAt(object, at));
    }
    return range;
  }

  /** Fills the remainder of the buffer from a position of the object. */
  void read(RemoteObject object, long position, ByteBuffer target) {
    for (long at = position; target.hasRemaining();) {
      Chunk chunk = chunkAt(object, at);
      ChunkFiles.Stored stored = get(chunk);
      long inChunk = at - chunk.position();
      ByteBuffer part = target.slice(target.position(), (int) Math.min(target.remaining(), chunk.end() - at));
      try {
        io.run(() -> ChunkFiles.read(stored, inChunk, part));
      } catch (IOException e) { // usually, the chunk was evicted meanwhile
        throw discard(object, at, at + 1);
      }
      target.position(target.position() + part.capacity());
      at += part.capacity();
    }
  }

  /** Removes the chunks of a range whose files are unusable, and returns the error that makes the reader retry. */
  RemotePending discard(RemoteObject object, long position, long end) {
    for (long at = position; at < Math.min(end, object.size()); at = chunkAt(object, at).end()) {
      ChunkFiles.Stored stored = chunks.peek(chunkAt(object, at));
      if (stored != null) {
        chunks.invalidate(chunkAt(object, at), stored);
      }
    }
    return new RemotePending(ErrorCode.REMOTE_READ_PENDING,
        "The records are in tiered storage, and the broker must download them again. Retry the request.",
        scheduler.after(limits.retryMs() / 10));
  }

  /** Starts a download unless the chunk is known, and returns false if the cache has no space for it. */
  boolean prefetch(Chunk chunk) {
    boolean pinned = pins.acquireAhead(chunk);
    if (pinned) {
      chunks.prefetch(chunk, chunk.length(), () -> download(chunk));
    }
    return pinned;
  }

  int downloadsInProgress() {
    return chunks.inProgress();
  }

  long bytes() {
    return chunks.bytes();
  }

  private ChunkFiles.Stored get(Chunk chunk) {
    return chunks.get(chunk, chunk.length(), () -> download(chunk));
  }

  /** The requests for the chunk and for its checksums overlap, so that a new object costs only one round trip. */
  private ChunkFiles.Stored download(Chunk chunk) {
    Supplier<ObjectMeta> checksums = source.indexes().requestMeta(chunk.object());
    source.rate().acquire(chunk.length());
    try (InputStream in = source.bucket().get(chunk.object().key(), chunk.position(), chunk.length())) {
      ObjectMeta meta = checksums.get();
      if (limits.chunkBytes() % meta.chunkBytes() != 0) {
        throw new BucketException(BucketException.Reason.CORRUPT, "The object " + chunk.object().key()
            + " has checksums for units of " + meta.chunkBytes() + " bytes, which this version cannot verify.");
      }
      ChunkFiles.Stored stored = files.write(chunk, in, meta);
      source.status().add(RemoteStatus.Counter.DOWNLOADED_BYTES, chunk.length());
      return stored;
    } catch (UncheckedIOException e) {
      chunks.shrinkBy(2L * limits.chunkBytes()); // on a full disk, this lets the next attempt succeed
      throw e;
    } catch (IOException e) {
      throw BucketException.brokenDownload(chunk.object().key(), e);
    }
  }

  @Override
  public void close() {
    chunks.close();
    cleanup.close();
  }
}
