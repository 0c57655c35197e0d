package io.ottla.broker.remote.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FencedBucketTest {
  private static final String KEY = "old/object";

  private final MemoryBucket bucket = new MemoryBucket();
  private long nowMs;
  private final Bucket fenced = new FencedBucket(bucket, () -> "old", () -> nowMs);

  private void put() {
    fenced.put(KEY, Content.of(new byte[1]));
  }

  @Test
  void aClusterThatStartsAfterItsAdoptionOnlyReadsUntilTheMarkerIsDeleted() {
    bucket.store(KEY, new byte[2]);
    AdoptionMarker.write(bucket, "old", "new");

    assertThatThrownBy(() -> fenced.delete(KEY)).hasMessageContaining("Cluster new has adopted");
    assertThatThrownBy(this::put).hasMessageContaining("old/checkpoints/adopted-by");
    assertThat(fenced.read(KEY, 10)).hasSize(2);

    bucket.remove(AdoptionMarker.key("old"));
    fenced.delete(KEY);
    assertThat(bucket.keys()).isEmpty();
  }

  @Test
  void aRunningClusterStopsAllChangesWhenADeletionFindsTheMarker() {
    put();
    AdoptionMarker.write(bucket, "old", "new");
    nowMs += FencedBucket.DELETE_CHECK_MS;

    assertThatThrownBy(() -> fenced.delete(KEY)).hasMessageContaining("has adopted");
    assertThatThrownBy(this::put).hasMessageContaining("has adopted");
  }

  @Test
  void theListingDecidesIfOnlyTheReadOfTheMarkerIsDenied() {
    bucket.store("old/checkpoints/1.json", new byte[1]);
    try (var _ = bucket.fail(BucketException.Reason.DENIED, request -> request.key().endsWith("adopted-by"))) {
      put();
      bucket.store(AdoptionMarker.key("old"), new byte[1]);
      nowMs += FencedBucket.DELETE_CHECK_MS;
      assertThatThrownBy(() -> fenced.delete(KEY)).isInstanceOf(BucketException.class);
    }
    assertThat(bucket.keys()).contains(KEY);
  }

  @Test
  void nothingIsUploadedWhileAllReadsAreDenied() {
    bucket.store("old/checkpoints/1.json", new byte[1]);
    try (var _ = bucket.fail(BucketException.Reason.DENIED, one -> one.operation() == MemoryBucket.Operation.GET)) {
      assertThatThrownBy(this::put).isInstanceOf(BucketException.class);
    }
  }

  @Test
  void uploadsShareACheck() {
    for (; nowMs < 2 * FencedBucket.PUT_CHECK_MS; nowMs += 100) {
      put();
    }
    assertThat(bucket.count(MemoryBucket.Operation.GET)).isEqualTo(2);
  }

  @Test
  void nothingIsDeletedWhileTheMarkerCannotBeRead() {
    bucket.store(KEY, new byte[1]);
    try (var _ = bucket.fail(BucketException.Reason.UNAVAILABLE, request -> !request.key().equals(KEY))) {
      assertThatThrownBy(() -> fenced.delete(KEY)).isInstanceOf(BucketException.class);
    }
    assertThat(bucket.keys()).containsExactly(KEY);
  }
}
