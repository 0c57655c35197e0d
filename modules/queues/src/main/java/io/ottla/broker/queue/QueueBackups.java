package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import org.jspecify.annotations.Nullable;

/** Reads queues for the broker's own backups, without authorization. Thread-safe; methods block. */
public final class QueueBackups {
  private final CoordinatorRouter<QueueCalls> router;
  private final QueueOwners owners;

  public QueueBackups(CoordinatorRouter<QueueCalls> router, QueueOwners owners) {
    this.router = router;
    this.owners = owners;
  }

  /** Describes a queue from the metadata alone. */
  public QueueAdmin.Described describe(QueueDefinition queue, MetadataImage image) {
    return new QueueAdmin.Described(AuthorizedQueues.found(queue, image), null, false, owners.needsOwner(queue),
        owners.blockedReason(queue, image));
  }

  public QueueCall.Status status(QueueDefinition queue, RetryPolicy policy) {
    return ClusterQueueGateway.call(router, policy, queue, () -> {}, QueueCall.Describe::new);
  }

  public AuthorizedQueues.Backup page(QueueDefinition queue, Checkpoint.@Nullable Cursor from, RetryPolicy policy) {
    return AuthorizedQueues.Backup.of(queue,
        ClusterQueueGateway.call(router, policy, queue, () -> {}, target -> new QueueCall.Backup(target, from)));
  }
}
