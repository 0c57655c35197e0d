package io.ottla.broker.remote.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.remote.bucket.BoundedUploads;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.bucket.TransferMemory;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;
import io.ottla.broker.remote.store.RemoteCommits;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.remote.RemoteTopic;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.time.MonotonicClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The threads of broker 1, which leads a tiered partition. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RemoteUploadsTest {
  private final CompactedReplicas replicas = new CompactedReplicas();
  private final MemoryBucket bucket = new MemoryBucket();
  private final TransferMemory memory = new TransferMemory(1);

  private RemoteUploads uploads() {
    replicas.change(new RemoteRecord.Topic(replicas.id().topicId(), RemoteTopic.Kind.TIERED, 1, 1, List.of()));
    FixedView view = new FixedView(1, 1, replicas.image());
    MonotonicClock clock = MonotonicClock.system();
    Supplier<ControllerCalls> controllers = () -> {
      throw new IllegalStateException("No controller is available.");
    };
    UploadContext context = new UploadContext(bucket, new Manifests(bucket, 0),
        new ObjectUploader(new BoundedUploads(bucket, memory), RateLimit.NONE), CheckpointGate.OPEN,
        RetentionHolds.NONE, new RemoteStatus(clock::millis), 30_000);
    return new RemoteUploads(context, view, () -> new Now(clock.millis(), 0), new SecureRandomSource(),
        () -> List.of(replicas.partition(1).replica()), new RemoteCommits(view, controllers), controllers);
  }

  @Test
  void anUploadWhoseDiskHangsLeavesTheMemoryToOtherTransfers() {
    replicas.write("a=1");
    try (RemoteUploads uploads = uploads(); var _ = bucket.hang(request -> request.key().endsWith(".log"))) {
      while (bucket.requests().stream().noneMatch(request -> request.key().endsWith(".log"))) {
        assertThatThrownBy(() -> uploads.sync(Duration.ofMillis(20))).hasMessageContaining("still running");
      }
      AtomicBoolean transferred = new AtomicBoolean();
      replicas.whileDiskHangs(() -> memory.hold(1, () -> transferred.set(true)));
      assertThat(transferred).isTrue();
    }
  }
}
