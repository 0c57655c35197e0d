package io.ottla.broker.remote.copy;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;

/**
 * Transfers the objects of copies, which are small enough to be held in memory. Thread-safe.
 *
 * @param fullBytes the size from which an object takes no further batch
 */
public record CopyObjects(Bucket bucket, Manifests manifests, RateLimit uploads, RateLimit downloads,
    TransferMemory memory, RemoteStatus status, int fullBytes) {
  public static final int FULL_BYTES = 4 * 1024 * 1024;
  /** Exceeds a full object with the largest batch, so that a manifest cannot make the broker exhaust its heap. */
  private static final int MAX_BYTES = 128 * 1024 * 1024;

  /**
   * Runs a step that builds and uploads an object. The last batch can exceed the full size, and the bucket's client
   * holds the object once more.
   */
  void withMemory(Runnable step) {
    memory.hold(2L * (fullBytes + fullBytes / 4), step);
  }

  /** Runs a step that downloads an object and copies its batches. A comparison with the log holds two more copies. */
  void withMemory(RemoteObject object, boolean compares, Runnable step) {
    memory.hold(Math.min(object.size(), MAX_BYTES) * (compares ? 4 : 2), step);
  }

  void put(Built built, ByteBuffer batches) {
    int size = batches.limit();
    bucket.put(built.object().key(), uploads.limit(
        Content.of(size, () -> new ByteArrayInputStream(batches.array(), batches.arrayOffset(), size))));
    bucket.put(built.object().metaKey(), Content.of(built.meta().encode()));
    status.add(Counter.UPLOADED_BYTES, size);
  }

  /** Downloads an object and verifies its checksums. */
  ByteBuffer get(RemoteObject object) {
    if (object.size() > MAX_BYTES) {
      throw corrupt(object, "it has " + object.size() + " bytes");
    }
    ObjectMeta meta = manifests.meta(object);
    downloads.acquire(object.size());
    ByteBuffer batches = ByteBuffer.wrap(bucket.read(object.key(), 0, (int) object.size()));
    status.add(Counter.DOWNLOADED_BYTES, object.size());
    for (int chunk = 0; chunk < meta.chunks(); chunk++) {
      if (!meta.isValid(chunk, batches.slice(chunk * meta.chunkBytes(), meta.chunkLength(chunk)))) {
        throw corrupt(object, "the checksum of chunk " + chunk + " does not match");
      }
    }
    return batches;
  }

  BucketException corrupt(RemoteObject object, String problem) {
    status.add(Counter.CORRUPT_OBJECTS, 1);
    return new BucketException(Reason.CORRUPT, "The object " + object.key() + " is corrupt: " + problem + ".");
  }
}
