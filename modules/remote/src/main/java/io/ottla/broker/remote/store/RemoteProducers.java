package io.ottla.broker.remote.store;

import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.log.guard.GuardExport;
import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.log.producer.ProducerPage;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores and loads the snapshot of a partition's producers, idempotency keys and sessions at the end of a remote log.
 * Its pages have the encoding of the transfer to a follower. A broker holds only one large snapshot in memory at a
 * time. Its keys and sessions are a copy of a state that the heap plan bounds. Evicted producers have no such bound, so
 * those beyond a limit are streamed. An upload needs no disk space, because it may have to free a full disk.
 * Thread-safe.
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

  private record Page(ByteBuffer bytes, ProducerCursor next) {}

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
      memory.hold(maxBytes, () -> tryUpload(log, locked, previous, from, last, maxBytes));
    }
  }

  /** Returns false if the caller must retry with more memory. */
  private boolean tryUpload(PartitionLog log, Executor locked, @Nullable RemoteObject previous, long from,
      RemoteObject last, int allowedBytes) {
    List<ByteBuffer> held = new ArrayList<>();
    long bytes = 0;
    ProducerCursor cursor = ProducerCursor.first(last.endOffset());
    while (!cursor.isAtSessions() && bytes <= allowedBytes) {
      Page page = export(log, locked, cursor);
      held.add(page.bytes());
      bytes += ProducerSnapshotFormat.sizeOf(page.bytes());
      cursor = page.next();
    }
    if (bytes + GuardExport.estimatedBytes(log.guards()) > allowedBytes && allowedBytes < maxBytes) {
      return false;
    }
    if (!cursor.isAtSessions()) {
      bytes += pagesFrom(log, locked, cursor).mapToLong(ProducerSnapshotFormat::sizeOf).sum();
      bytes += bytes / 8; // the state can grow before the upload reads it again
    }
    List<ByteBuffer> sessions = new ArrayList<>();
    GuardExport guards = new GuardExport(log.guards(), last.endOffset(), sessions::add);
    guards.copy();
    findDisplacedRequests(guards, log, previous, from, last.endOffset());
    guards.finish();
    bucket.put(last.producersKey(), limit.limit(ProducerSnapshotFormat.encode(last.endOffset(),
        Stream.concat(held.stream(), pagesFrom(log, locked, cursor)), bytes, sessions)));
    return true;
  }

  /** Returns an empty page after the last producer. */
  private static Page export(PartitionLog log, Executor locked, ProducerCursor cursor) {
    if (cursor.isAtSessions()) {
      return new Page(ByteBuffer.allocate(0), cursor);
    }
    List<ByteBuffer> pages = new ArrayList<>();
    ProducerCursor[] next = {cursor};
    locked.execute(() -> next[0] = log.producers().export(cursor, PAGE_BYTES, pages::add));
    return new Page(pages.getFirst(), next[0]);
  }

  /** Returns the remaining pages of the producers, and reads each one only when the stream reaches it. */
  private static Stream<ByteBuffer> pagesFrom(PartitionLog log, Executor locked, ProducerCursor cursor) {
    return Stream.iterate(export(log, locked, cursor), page -> page.bytes().hasRemaining(),
        page -> export(log, locked, page.next())).map(Page::bytes);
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
   * Returns whether the snapshot at the end of an object has a transactional producer, or is lost. The snapshot was
   * taken after the markers of all uploaded transactions, so it also has those whose marker was not uploaded.
   */
  public static boolean mayHaveTransactions(Bucket bucket, RemoteObject last) {
    Boolean found = Manifests.unlessLost(() -> {
      boolean[] marker = {false};
      ProducerSnapshotFormat.read(bucket, last, page -> marker[0] |= ProducerPage.hasMarker(page), _ -> {});
      return marker[0];
    });
    return found == null || found;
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
