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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores and loads the snapshot of a partition's producers, idempotency keys and sessions at the end of a remote log.
 * Its pages have the encoding of the transfer to a follower. A snapshot is held in memory, so its size is limited, and
 * a broker holds only one large snapshot at a time. Thread-safe.
 */
public final class RemoteProducers {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteProducers.class);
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
   * Stores the snapshot at the end of the last uploaded object, unless the producers alone exceed the limit. It has no
   * open transaction, because an upload ends at or below the last stable offset.
   *
   * @param locked runs an action that is serialized with the changes to the log
   * @param previous the last object before this upload, or null
   * @param from the offset at which this upload has started
   */
  public void upload(PartitionLog log, Executor locked, @Nullable RemoteObject previous, long from, RemoteObject last) {
    if (!tryUpload(log, locked, previous, from, last, Math.min(SMALL_BYTES, maxBytes))) {
      memory.hold(maxBytes, () -> tryUpload(log, locked, previous, from, last, maxBytes));
    }
  }

  /** Returns false if the caller must retry with more memory. */
  private boolean tryUpload(PartitionLog log, Executor locked, @Nullable RemoteObject previous, long from,
      RemoteObject last, int allowedBytes) {
    List<ByteBuffer> producers = new ArrayList<>();
    long bytes = 0;
    ProducerCursor[] cursor = {ProducerCursor.first(last.endOffset())};
    while (!cursor[0].isAtSessions() && bytes <= allowedBytes) {
      locked.execute(() -> cursor[0] = log.producers().export(cursor[0], PAGE_BYTES, producers::add));
      bytes += producers.getLast().remaining();
    }
    boolean fits = bytes + GuardExport.estimatedBytes(log.guards()) <= allowedBytes;
    if (!fits && allowedBytes < maxBytes) {
      return false;
    }
    if (bytes > allowedBytes) {
      warnOfOmission(log, "producers, idempotency keys and sessions");
      return true;
    }
    List<ByteBuffer> sessions = new ArrayList<>();
    GuardExport guards = new GuardExport(log.guards(), last.endOffset(), sessions::add);
    if (fits) {
      guards.copy();
      findDisplacedRequests(guards, log, previous, from, last.endOffset());
    } else {
      warnOfOmission(log, "idempotency keys and sessions");
      guards.omit();
    }
    guards.finish();
    bucket.put(last.producersKey(), limit.limit(ProducerSnapshotFormat.encode(last.endOffset(), producers, sessions)));
    return true;
  }

  private void warnOfOmission(PartitionLog log, String omitted) {
    LOG.warn("event=producer_snapshot_too_large partition={} maxBytes={} effect=\"an unclean election can lose the "
        + "{}\"", log.id(), maxBytes, omitted);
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
   * Passes the verified pages of the snapshot at the end of an object to the action, in the order of a transfer.
   *
   * @throws BucketException also for corrupt content
   */
  public void load(RemoteObject last, Consumer<List<ByteBuffer>> action) {
    String key = last.producersKey();
    long size = bucket.list(key, false, null).entries().stream().findFirst()
        .orElseThrow(() -> BucketException.missing(key)).size();
    if (size > 2L * maxBytes) { // the writer only estimates the size of the keys
      throw ProducerSnapshotFormat.corrupt(key, "it is too large");
    }
    memory.hold(size, () -> {
      List<ByteBuffer> pages = new ArrayList<>();
      ProducerSnapshotFormat.read(bucket, last, pages::add, pages::add);
      action.accept(pages);
    });
  }
}
