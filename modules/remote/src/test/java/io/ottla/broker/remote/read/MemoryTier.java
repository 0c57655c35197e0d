package io.ottla.broker.remote.read;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/** A real reader on a bucket in memory, with tiny chunks and pages, and the uploads that make a log tiered. */
public final class MemoryTier implements AutoCloseable {
  public static final long GENERATION = 1;
  /** Smaller than two batches, so that most batches span chunks. */
  public static final int CHUNK_BYTES = 128;
  private static final int PAGE_OBJECTS = 3;

  public final MemoryBucket bucket = new MemoryBucket();
  public final RemoteStatus status = new RemoteStatus(() -> 0);
  /** The uploaded objects, in order. */
  public final List<RemoteObject> objects = new ArrayList<>();
  public final RemoteReader reader;
  private final int chunkBytes;
  private final AtomicLong random = new AtomicLong();

  /** Downloads on real threads, for reads that block. The clock stands still, so no download becomes overdue. */
  public MemoryTier(Path cache) {
    this(cache, new ReadLimits(1 << 20, 1 << 20, CHUNK_BYTES, 32, 5), RateLimit.NONE, new DownloadThreads(() -> 0));
  }

  MemoryTier(Path cache, ReadLimits limits, RateLimit rate, DownloadScheduler scheduler) {
    chunkBytes = limits.chunkBytes();
    reader = new RemoteReader(bucket, new Manifests(bucket, 0), rate, status, cache, limits, scheduler);
  }

  /** Uploads the log from its start, and returns the metadata that the leader would commit. */
  public RemoteLog upload(TopicIdPartition id, PartitionLog log, long upTo, long objectBytes) {
    String directory = ObjectKeys.directory("cluster", id);
    ObjectUploader uploader = new ObjectUploader(bucket, RateLimit.NONE, chunkBytes / 2);
    Manifest manifest = Manifest.empty(log.logStartOffset());
    while (manifest.endOffset() < upTo) {
      Built built = Objects.requireNonNull(uploader.upload(log, manifest.endOffset(), upTo, objectBytes,
          ObjectKeys.log(directory, manifest.endOffset(), 0, GENERATION, random.incrementAndGet())));
      objects.add(built.object());
      manifest = manifest.with(built.object(), built.meta().epochs());
    }
    RemoteLog committed = new Manifests(bucket, 0, PAGE_OBJECTS)
        .write(directory, 0, 0, GENERATION, manifest, random::incrementAndGet).toLog(GENERATION);
    bucket.clearRequests();
    return committed;
  }

  @Override
  public void close() {
    reader.close();
  }
}
