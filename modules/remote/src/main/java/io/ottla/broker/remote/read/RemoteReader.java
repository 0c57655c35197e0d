package io.ottla.broker.remote.read;

import io.ottla.broker.log.OffsetAtTimestamp;
import io.ottla.broker.log.TimestampSearch;
import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.partition.RemoteRecords;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.Extent;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordMemory;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the records that a manifest lists through the broker's caches. Thread-safe. */
public final class RemoteReader implements RemoteRecords, AutoCloseable {
  /** A smaller read is probably a lookup of one record, as for a dead letter, and does not start a prefetch. */
  private static final int BULK_BYTES = 256 * 1024;

  private final Indexes indexes;
  private final ChunkCache chunks;
  private final Prefetcher prefetcher;

  /** @param directory the chunk cache, whose chunks are deleted */
  public RemoteReader(Bucket bucket, Manifests manifests, RateLimit rate, RemoteStatus status, Path directory,
      ReadLimits limits, MonotonicClock clock) {
    this(bucket, manifests, rate, status, directory, limits, new DownloadThreads(clock));
  }

  RemoteReader(Bucket bucket, Manifests manifests, RateLimit rate, RemoteStatus status, Path directory,
      ReadLimits limits, DownloadScheduler scheduler) {
    MonotonicClock clock = scheduler.clock();
    DownloadFailure.Reporter reporter = new DownloadFailure.Reporter(status, clock);
    this.indexes = new Indexes(manifests, limits, scheduler, reporter);
    this.chunks =
        new ChunkCache(new ChunkCache.Source(bucket, rate, indexes, status), directory, limits, scheduler, reporter);
    this.prefetcher = new Prefetcher(chunks, limits);
  }

  @Override
  public Log open(String manifest) {
    return new ManifestLog(indexes.manifest(manifest));
  }

  /** Returns the size of the chunk cache, including the space that is reserved for downloads. */
  public long cachedBytes() {
    return chunks.bytes();
  }

  @Override
  public void close() {
    chunks.close();
    indexes.close();
  }

  private final class ManifestLog implements Log {
    private final Manifest manifest;

    ManifestLog(Manifest manifest) {
      this.manifest = manifest;
    }

    @Override
    public Batches read(long offset, long upTo, int maxBytes, boolean atLeastOne, HeldMemory memory) {
      requireListed(offset);
      RemoteObject object = manifest.objectAt(offset, indexes::page);
      if (object == null) {
        throw DownloadFailure.corrupt();
      }
      ObjectMeta meta = indexes.meta(object);
      long position = meta.positionOfOffset(offset);
      try {
        chunks.require(object, position, position, position + 1);
      } finally { // also while the chunk is being downloaded, but after its download has started
        prefetcher.onRead(chunks.chunkAt(object, position), maxBytes >= BULK_BYTES,
            () -> manifest.objectsFrom(object.endOffset(), Long.MIN_VALUE, indexes::page).iterator());
      }
      Batches found = chunks.reading(() -> {
        ObjectCursor cursor = new ObjectCursor(chunks, object, position);
        cursor.seek(offset);
        if (cursor.nextOffset() > upTo || (!atLeastOne && cursor.size() > maxBytes)) {
          return new Batches(ByteBuffer.allocate(0), offset, List.of());
        }
        long base = cursor.baseOffset();
        int bytes = cursor.available(maxBytes);
        memory.add(bytes);
        try {
          ByteBuffer batches = cursor.read(bytes, upTo);
          return new Batches(batches, cursor.nextOffset(), meta.aborted(base, cursor.nextOffset()));
        } catch (RuntimeException e) {
          memory.add(-bytes);
          throw e;
        }
      }, memory::retainUntil);
      long next = found.nextOffset() < object.endOffset() ? meta.positionOfOffset(found.nextOffset()) : object.size();
      chunks.onRead(object, position, next, found.bytes().remaining(),
          prefetcher.followsRead(chunks.chunkAt(object, position)));
      return found;
    }

    @Override
    public Optional<OffsetAtTimestamp> offsetForTimestamp(long timestamp, long from, long upTo, RecordMemory memory) {
      requireListed(from);
      for (RemoteObject object : manifest.objectsFrom(from, timestamp, indexes::page)) {
        if (object.baseOffset() >= upTo) {
          break;
        }
        ObjectMeta meta = indexes.meta(object);
        long start = Math.max(meta.positionOfTimestamp(timestamp), meta.positionOfOffset(from));
        ObjectCursor cursor = new ObjectCursor(chunks, object, start);
        Optional<OffsetAtTimestamp> found = chunks.reading(() -> find(cursor, timestamp, from, upTo, memory), _ -> {});
        chunks.onSearched(object, start, cursor.position() + cursor.size());
        if (found.isPresent()) {
          return found;
        }
      }
      return Optional.empty();
    }

    private static Optional<OffsetAtTimestamp> find(ObjectCursor cursor, long timestamp, long from, long upTo,
        RecordMemory memory) {
      while (cursor.next() && cursor.baseOffset() < upTo) {
        if (cursor.reaches(timestamp) && cursor.nextOffset() > from) {
          ByteBuffer batch = cursor.read(cursor.available(0), Long.MAX_VALUE);
          OffsetAtTimestamp found =
              TimestampSearch.findIn(RecordBatches.verified(batch).getFirst(), timestamp, from, upTo, memory);
          if (found != null) {
            return Optional.of(found);
          }
        }
      }
      return Optional.empty();
    }

    @Override
    public long maxTimestamp(long from) {
      return Stream.<Extent>concat(manifest.pages().stream(), manifest.objects().stream())
          .filter(extent -> extent.endOffset() > from).mapToLong(Extent::maxTimestamp).max().orElse(-1);
    }

    @Override
    public List<EpochEntry> epochs() {
      return manifest.epochs();
    }

    /** The metadata decides which offsets exist, so a manifest that lacks one must not make a consumer skip it. */
    private void requireListed(long offset) {
      if (offset < manifest.startOffset() || offset >= manifest.endOffset()) {
        throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("Offset " + offset
            + " is in tiered storage, but the committed manifest does not list it. Retry the request.");
      }
    }
  }
}
