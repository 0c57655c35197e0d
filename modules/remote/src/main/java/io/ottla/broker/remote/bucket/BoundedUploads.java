package io.ottla.broker.remote.bucket;

import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A decorator that makes each upload to a bucket wait until the memory for its buffers is free. */
public record BoundedUploads(Bucket bucket, TransferMemory memory) implements Bucket {
  /** The content reads a slice of the log at a time, which is at most one batch of the default maximum size. */
  private static final int SLICE_BYTES = 1 << 20;

  @Override
  public void put(String key, Content content) {
    memory.hold(Math.min(content.length(), PART_BYTES) + Math.min(content.length(), SLICE_BYTES),
        () -> bucket.put(key, content));
  }

  @Override
  public InputStream get(String key, long position, long length) {
    return bucket.get(key, position, length);
  }

  @Override
  public Listing list(String prefix, boolean directories, @Nullable String after) {
    return bucket.list(prefix, directories, after);
  }

  @Override
  public void delete(String key) {
    bucket.delete(key);
  }
}
