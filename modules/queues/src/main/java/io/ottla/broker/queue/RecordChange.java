package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.concurrent.CompletableFuture;

/**
 * One request that cancels a record or makes it due. If the queue has not read the record, it first admits the records
 * up to it, as it would for a worker. The change is then stored, backed up and ordered like any other. Methods block.
 */
final class RecordChange {
  /** The records that were admitted in this time stay, so a repeated request continues after them. */
  private static final long MAX_READ_MS = 3_000;

  private final QueueStore store;
  private final Receivers receivers;
  private final QueueServices services;
  private final QueueCall.ChangeRecord call;
  private final int partition;
  private final long offset;

  RecordChange(QueueStore store, Receivers receivers, QueueServices services, QueueCall.ChangeRecord call) {
    this.store = store;
    this.receivers = receivers;
    this.services = services;
    this.call = call;
    this.partition = call.position().partition();
    this.offset = call.position().offset();
  }

  CompletableFuture<RecordAction.Response> run() {
    if (QueueStore.uncommitted(store.run((state, _) -> state.isRestoring() || state.isHeld()))) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + store.definition().kind().label() + " "
          + store.definition().name() + " has no valid progress. Complete its restore, or seek it.");
    }
    CoordinatorResult<RecordAction.Response> result = apply();
    if (QueueStore.uncommitted(result).result() == RecordAction.Result.UNREAD) {
      TopicImage topic = services.topicOf(store.definition());
      PartitionOffsets range = services.records().offsets(topic.name(), partition);
      if (offset >= range.highWatermark()) {
        return CompletableFuture.completedFuture(new RecordAction.Response(RecordAction.Result.NO_OFFSET, 0));
      }
      // A record that cannot be reached must not fill the queue's memory with its predecessors.
      if (offset < range.end() && offset - Math.max(next(), range.beginning()) < QueuePartition.MAX_WAITING) {
        requireUsableFilter();
        admit(topic);
        result = apply();
      }
    }
    return store.whenCommitted(result);
  }

  private CoordinatorResult<RecordAction.Response> apply() {
    return store.run((state, now) -> call.action().apply(state, partition, offset, now));
  }

  private long next() {
    return QueueStore.uncommitted(store.run((state, _) -> state.next(partition)));
  }

  /** Admission permanently settles the non-matching records, so it must not apply a filter that may be wrong. */
  private void requireUsableFilter() {
    QueueDefinition queue = store.definition();
    boolean recovers = QuorumRecovery.inProgress(services.view().image());
    if (queue.settings().filter() != null && (recovers || !queue.leasesRecords())) {
      throw ErrorCode.RECORD_NOT_REACHED.exception("The " + RecordErrors.describe(queue, call.position())
          + " has not been read yet. Reading it would apply the filter to the earlier records, but "
          + (recovers ? "a quorum recovery is in progress and may have lost a change of the filter. Retry after the "
              + "recovery has finished." : "the " + queue.kind().label() + " is not active. Resume it, and retry."));
    }
  }

  private void admit(TopicImage topic) {
    long deadlineMs = services.time().get().monotonicMs() + MAX_READ_MS;
    long before = -1;
    for (long next = next(); next > before && next <= offset
        && services.time().get().monotonicMs() < deadlineMs; next = next()) {
      before = next;
      if (!receivers.admit(topic, partition, offset)) {
        throw ErrorCode.LEADER_NOT_AVAILABLE.exception("Cannot read " + topic.name() + "-" + partition
            + ": its leader, or a schema that the filter needs, is unavailable. Retry the request.");
      }
    }
    receivers.wake(); // a waiting request may be watching for new records at an offset that is now admitted
  }
}
