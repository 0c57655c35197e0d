package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.Acquired;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.ShareScope;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Executes a share session's request at the coordinator. If the cache has records, the request needs one commit. */
final class ShareAcquisition {
  /** Kafka has no negative offsets, so the copies from a restored backup get offsets that no log reaches. */
  private static final long FIRST_RESTORED_OFFSET = 1L << 62;

  private ShareAcquisition() {
  }

  /**
   * Returns whether leases of this age must go back to the queue. A share consumer assumes that a lease starts with the
   * response, so it would still process a key of an ordered queue when the next consumer gets the key. The coordinator
   * and the partition's leader each check their own delay.
   */
  static boolean isTooLate(QueueSettings settings, long ageMs) {
    return settings.ordered() && ageMs > settings.leaseMs() / 2;
  }

  static CompletableFuture<QueueCall.Shared> run(QueueStore store, Receivers receivers, QueueServices services,
      QueueCall.Share call) {
    int partitions = services.topicOf(store.definition()).partitions().size(); // the dead-letter topic can have more
    List<Boolean> applied = new ArrayList<>();
    QueueCall.Acquire acquire = call.acquire();
    if (acquire == null) {
      return store.whenCommitted(store.run((state, now) -> {
        state.expire(now);
        settle(call, state, now, applied);
        return new QueueCall.Shared(applied, List.of(), List.of());
      }));
    }
    QueueCall.Receive receive = new QueueCall.Receive(call.queue(), acquire.holder(), acquire.maxRecords(),
        acquire.maxBytes(), call.leaseMs(), acquire.waitMs(), acquire.server(), acquire.abandoned());
    ShareScope scope = new ShareScope(acquire.partitions(), acquire.batchLimit(), acquire.minBytes(),
        (number, copy) -> DeadLetter.position(store.definition(), number, copy).partition() % partitions);
    CompletableFuture<QueueCall.Shared> response = new CompletableFuture<>();
    var _ = receivers.receive(receive, scope, (state, now) -> settle(call, state, now, applied))
        .whenComplete((received, failure) -> {
          if (received != null && !received.messages().isEmpty() && isTooLate(store.definition().settings(),
              services.time().get().scheduleMs()
                  - (received.messages().getFirst().leaseExpiresAtMs() - call.leaseMs()))) {
            // If the store closes before it has returned the leases, they expire.
            var _ = CompletableFuture.supplyAsync(() -> receivers.cancel(List.of(acquire.holder())),
                services.scheduler());
            response.complete(new QueueCall.Shared(applied, List.of(), List.of()));
          } else if (received != null) {
            response.complete(shared(applied, received.messages(), partitions));
          } else if (applied.contains(true) && failure instanceof OttlaException e) {
            // The end of the wait can fail as a rejection, although the settlements were appended at its start.
            response.completeExceptionally(ErrorCode.INDETERMINATE.exception(e.getMessage()));
          } else {
            response.completeExceptionally(failure);
          }
        });
    return response;
  }

  private static void settle(QueueCall.Share call, QueueState state, Now now, List<Boolean> applied) {
    call.settlements().forEach(one -> applied.add(one.applyTo(state, call.leaseMs(), now)));
  }

  private static QueueCall.Shared shared(List<Boolean> applied, List<Message> messages, int partitions) {
    return !messages.isEmpty() && Copies.areIn(messages.getFirst().lease().partition())
        ? new QueueCall.Shared(applied, List.of(), messages.stream().map(copy -> place(copy, partitions)).toList())
        : new QueueCall.Shared(applied, Acquired.ranges(messages), List.of());
  }

  /** Gives a copy a position that a Kafka client accepts. */
  static Message place(Message copy, int partitions) {
    Record record = copy.record();
    long offset = record.offset() < 0 ? FIRST_RESTORED_OFFSET - 1 - record.offset() : record.offset();
    return new Message(copy.lease(), copy.partition() % partitions,
        new Record(offset, record.timestamp(), record.key(), record.value(), record.headers()), copy.deliveryCount(),
        copy.leaseExpiresAtMs());
  }
}
