package io.ottla.broker.remote.store;

import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.guard.GuardExport;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores and loads the snapshot of a partition's producers, idempotency keys and sessions at the end of a remote log.
 * Its pages have the encoding of the transfer to a follower. A broker holds only one large snapshot in memory at a
 * time, and writes what exceeds a limit to a temporary file. Thread-safe.
 */
public final class RemoteProducers {
  static final int MAX_BYTES = 16 << 20;
  private static final int SMALL_BYTES = 1 << 20;
  /** Below half of the smallest G1 region, so that a page or a slice is not a humongous allocation. */
  private static final int PAGE_BYTES = 448 * 1024;

  private final Bucket bucket;
  private final RateLimit limit;
  private final int maxBytes;
  /** Separate from the memory of the uploads, which a PUT takes while it holds this. */
  private final TransferMemory memory;

  RemoteProducers(Bucket bucket, RateLimit limit, int maxBytes) {
    this.bucket = bucket;
    this.limit = limit;
    this.maxBytes = maxBytes;
    this.memory = new TransferMemory(maxBytes);
  }

  /**
   * Stores the snapshot at the end of the last uploaded object. It has no open transaction, because an upload ends at
   * or below the last stable offset.
   *
   * @param locked runs an action that is serialized with the changes to the log
   * @param previous the last object before this upload, or null
   * @param from the offset at which this upload has started
   */
  public void upload(PartitionLog log, Executor locked, @Nullable RemoteObject previous, long from, RemoteObject last) {
    if (!tryUpload(log, locked, previous, from, last, Math.min(SMALL_BYTES, maxBytes))) {
      memory.hold(maxBytes, () -> tryUpload(log, locked, previous, from, last, Long.MAX_VALUE));
    }
  }

  /** Returns false if the caller must retry with more memory. */
  private boolean tryUpload(PartitionLog log, Executor locked, @Nullable RemoteObject previous, long from,
      RemoteObject last, long allowedBytes) {
    try (Spool snapshot = new Spool(maxBytes)) {
      ProducerSnapshotFormat.writeHeader(snapshot, last.endOffset());
      ProducerCursor[] cursor = {ProducerCursor.first(last.endOffset())};
      while (!cursor[0].isAtSessions()) {
        List<ByteBuffer> pages = new ArrayList<>();
        locked.execute(() -> cursor[0] = log.producers().export(cursor[0], PAGE_BYTES, pages::add));
        pages.forEach(page -> ProducerSnapshotFormat.writePage(snapshot, page));
        if (snapshot.length() + GuardExport.estimatedBytes(log.guards()) > allowedBytes) {
          return false;
        }
      }
      ProducerSnapshotFormat.endList(snapshot);
      GuardExport guards =
          new GuardExport(log.guards(), last.endOffset(), page -> ProducerSnapshotFormat.writePage(snapshot, page));
      guards.copy();
      findDisplacedRequests(guards, log, previous, from, last.endOffset());
      guards.finish();
      ProducerSnapshotFormat.endList(snapshot);
      bucket.put(last.producersKey(), limit.limit(snapshot));
      return true;
    }
  }

  private void findDisplacedRequests(GuardExport guards, PartitionLog log, @Nullable RemoteObject previous, long from,
      long end) {
    if (!guards.lacksRequests()) {
      return;
    }
    for (long next = from; next < end;) {
      LogSlice slice = log.reader().read(next, PAGE_BYTES, end);
      if (slice.isEmpty()) {
        throw new SliceGoneException("the log changed during the upload of its producer state");
      }
      guards.offerBatches(log.reader().verified(slice));
      next = slice.nextOffset();
    }
    // Sessions are scoped to the topic id, so those of a restore's source would match new requests.
    if (previous != null && guards.lacksRequests()
        && ObjectKeys.require(previous.key(), ObjectKeys.Type.LOG).partition().equals(log.id())) {
      try {
        ProducerSnapshotFormat.read(bucket, previous, _ -> {}, guards::offerPage);
      } catch (BucketException e) {
        if (!Manifests.isLost(e)) { // a lost snapshot must not stop the uploads
          throw e;
        }
      }
    }
  }

  /**
   * Downloads the snapshot at the end of an object, and passes on each verified page in the order of a transfer.
   *
   * @throws BucketException also for corrupt content, possibly after some pages
   */
  public void load(RemoteObject last, Consumer<ByteBuffer> pages) {
    ProducerSnapshotFormat.read(bucket, last, pages, pages);
  }
}
