package io.ottla.broker.checkpoint;

import static io.ottla.broker.remote.bucket.BucketContract.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.MemoryBucket.Operation;
import org.junit.jupiter.api.Test;

class WriteOnlyBucketTest {
  @Test
  void aCheckpointFailsUntilTheBrokerHasReadOneBack() {
    MemoryBucket bucket = new MemoryBucket();
    CheckpointStore store = new CheckpointStore(bucket);
    try (var _ = bucket.fail(Reason.DENIED, request -> request.operation() == Operation.GET)) {
      failure(Reason.DENIED, () -> store.put("c", 1, 1, CheckpointJson.object()));
    }
    bucket.clearRequests();

    store.put("c", 2, 2, CheckpointJson.object());
    store.put("c", 3, 3, CheckpointJson.object());

    assertThat(bucket.count(Operation.GET)).isOne();
  }
}
