package io.ottla.broker.remote.bucket;

class MemoryBucketTest extends BucketContract {
  private final MemoryBucket bucket = new MemoryBucket(System::currentTimeMillis);

  @Override
  protected Bucket bucket() {
    return bucket;
  }
}
