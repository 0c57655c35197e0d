package io.ottla.broker.http.api.queue;

import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.common.metadata.queue.QueueKind;

/** The response bodies that the checkpoints in the bucket also contain. They have no secrets. */
public final class QueueResources {
  private QueueResources() {
  }

  public static Record description(QueueAdmin.Described queue) {
    return queue.found().queue().kind() == QueueKind.QUEUE ? QueuesController.QueueResource.of(queue)
        : SubscriptionsController.PushResource.of(queue, false);
  }

  public static Record page(AuthorizedQueues.Backup backup) {
    return CheckpointBodies.Page.of(backup.page(), backup.signers());
  }
}
