package io.ottla.broker.http.api.queue;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.common.metadata.queue.QueueKind;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Reads and restores the progress of queues and subscriptions, for backups. */
@RestController
@RequestMapping(produces = MediaTypes.JSON)
public final class CheckpointsController {
  private static final String READ = "Returns up to 5,000 unsettled records. Every other record below `next_offsets` "
      + "is settled. Read all pages before the records of the topics.";
  private static final String RESTORE = "Needs the start position `restore`, which delivers nothing until a request "
      + "has `next_offsets`. Send the unsettled records in order, with the offsets of the restored topics.";
  private static final String PAGE = "The `next_page` of the previous response.";
  private static final String EXAMPLE = "{'next_offsets':[0]}";

  @Operation(operationId = "queueCheckpoint", summary = "Get a queue's progress for a backup", description = READ,
      tags = "Queues")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @GetMapping("/queues/{queue}/checkpoint")
  CheckpointBodies.Page readQueue(AuthorizedQueues queues, @PathVariable String queue,
      @Parameter(description = PAGE) @RequestParam(required = false) @Nullable String page) {
    return read(queues, QueueKind.QUEUE, queue, page);
  }

  @Operation(operationId = "restoreQueueCheckpoint", summary = "Restore a queue's progress", description = RESTORE,
      tags = "Queues")
  @ApiDoc(example = EXAMPLE, errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @PostMapping("/queues/{queue}/checkpoint")
  CheckpointBodies.CheckpointAccepted restoreQueue(AuthorizedQueues queues, @PathVariable String queue,
      @RequestBody CheckpointBodies.Restore body) {
    return new CheckpointBodies.CheckpointAccepted(queues.restore(QueueKind.QUEUE, queue, body.parse()));
  }

  @Operation(operationId = "subscriptionCheckpoint", summary = "Get a subscription's progress for a backup",
      description = READ, tags = "Subscriptions")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @GetMapping("/subscriptions/{subscription}/checkpoint")
  CheckpointBodies.Page readSubscription(AuthorizedQueues queues, @PathVariable String subscription,
      @Parameter(description = PAGE) @RequestParam(required = false) @Nullable String page) {
    return read(queues, QueueKind.SUBSCRIPTION, subscription, page);
  }

  @Operation(operationId = "restoreSubscriptionCheckpoint", summary = "Restore a subscription's progress",
      description = RESTORE, tags = "Subscriptions")
  @ApiDoc(example = EXAMPLE, errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @PostMapping("/subscriptions/{subscription}/checkpoint")
  CheckpointBodies.CheckpointAccepted restoreSubscription(AuthorizedQueues queues, @PathVariable String subscription,
      @RequestBody CheckpointBodies.Restore body) {
    return new CheckpointBodies.CheckpointAccepted(queues.restore(QueueKind.SUBSCRIPTION, subscription, body.parse()));
  }

  private static CheckpointBodies.Page read(AuthorizedQueues queues, QueueKind kind, String name,
      @Nullable String page) {
    AuthorizedQueues.Backup backup = queues.checkpoint(kind, name, CheckpointBodies.cursor(page));
    return CheckpointBodies.Page.of(backup.page(), backup.signers());
  }
}
