package io.ottla.broker.queue;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.random.RandomSource;
import io.ottla.common.time.MonotonicClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The queue operations, which any broker serves by routing them to the queue's coordinator. Methods block. */
final class ClusterQueueGateway {
  private static final long CANCEL_TIMEOUT_MS = 5_000;
  /** The coordinator reports an unavailable bucket only after the request has waited for it. */
  private static final RetryPolicy RECEIVE_POLICY =
      RetryPolicy.DEFAULT.withErrors(code -> RetryPolicy.isTransient(code) && !code.awaitsBucket(), _ -> false);

  private final BrokerView view;
  private final CoordinatorRouter<QueueCalls> router;
  private final BooleanSupplier pollsEnded;
  private final MonotonicClock clock;
  private final RandomSource random;

  /** @param pollsEnded returns whether this broker is about to stop, which ends all waits */
  ClusterQueueGateway(BrokerView view, CoordinatorRouter<QueueCalls> router, BooleanSupplier pollsEnded,
      MonotonicClock clock, RandomSource random) {
    this.view = view;
    this.router = router;
    this.pollsEnded = pollsEnded;
    this.clock = clock;
    this.random = random;
  }

  /** Returns a positive random number, for the holder of leases or the id of a request. */
  static long newId(RandomSource random) {
    return (random.nextLong() >>> 2) + 1;
  }

  /**
   * Leases records. If they cannot reach the client, they are returned to the queue and the deliveries do not count.
   *
   * @param memory is charged with the records
   */
  List<Message> receive(QueueDefinition queue, ReceiveCommand command, AccessCheck check, HeldMemory memory) {
    long waitUntilMs = clock.millis() + command.timeoutMs();
    long before = memory.bytes();
    int maxBytes = memory.page(command.maxBytes());
    List<Long> holders = new ArrayList<>();
    try {
      List<Message> messages =
          router.<QueueCall.Received>call(queue.name(), RECEIVE_POLICY.withWait(command.timeoutMs()),
              () -> requireWaiting(check), (coordinator, image, timeoutMs, afterUnknown) -> {
                if (!afterUnknown) {
                  holders.clear();
                }
                List<Long> abandoned = List.copyOf(holders);
                holders.add(newId(random));
                long waitMs = pollsEnded.getAsBoolean() ? 0 : Math.max(0, waitUntilMs - clock.millis());
                return coordinator
                    .call(new QueueCall.Receive(target(queue, image), holders.getLast(), command.maxRecords(),
                        maxBytes, command.leaseMs(), waitMs, view.brokerId(), abandoned), timeoutMs, memory);
              }).messages();
      if (!messages.isEmpty()) {
        memory.hold(before + messages.stream().mapToLong(message -> ReadAhead.heapBytes(message.record())).sum());
        check.run();
        if (command.timeoutMs() > 0 && check.isClientGone()) {
          throw new CancellationException();
        }
      }
      return messages;
    } catch (CancellationException e) {
      cancel(queue, holders);
      return List.of();
    } catch (OttlaException e) {
      cancel(queue, holders);
      throw e;
    }
  }

  private void requireWaiting(AccessCheck check) {
    check.run();
    if (pollsEnded.getAsBoolean() || check.isClientGone()) {
      throw new CancellationException();
    }
  }

  /** Returns the records of these holders to the queue. If this request fails, their leases expire instead. */
  void cancel(QueueDefinition queue, List<Long> holders) {
    if (!holders.isEmpty()) {
      QueueCall.Cancel cancel = new QueueCall.Cancel(QueueCall.Target.of(queue), List.copyOf(holders));
      router.send(queue.name(), coordinator -> coordinator.call(cancel, CANCEL_TIMEOUT_MS, HeldMemory.unlimited()));
    }
  }

  QueueCall.Settled settle(QueueDefinition queue, List<Lease> leases, Settlement how) {
    boolean[] repeated = {false};
    QueueCall.Settled settled =
        router.<QueueCall.Settled>call(queue.name(), RetryPolicy.DEFAULT, () -> {},
            (coordinator, image, timeoutMs, afterUnknown) -> {
              repeated[0] = afterUnknown;
              return coordinator.call(new QueueCall.Settle(target(queue, image), leases, how), timeoutMs,
                  HeldMemory.unlimited());
            });
    // An earlier attempt may have released the records. Either way, the receipts no longer hold them.
    return repeated[0] && how.releases()
        ? new QueueCall.Settled(Collections.nCopies(leases.size(), 0L), settled.ageWhenDueMs()) : settled;
  }

  /** Returns the lowest offset that a selected queue needs in each of these partitions that has such queues. */
  Map<TopicIdPartition, QueueCall.Position> positions(List<TopicIdPartition> partitions,
      Predicate<QueueDefinition> selected) {
    PositionQuery query = new PositionQuery(router, view.image(), partitions, selected);
    query.await();
    return query.positions();
  }

  /** @param check aborts the request by throwing */
  QueueCall.Status status(QueueDefinition queue, Runnable check) {
    return call(queue, check, QueueCall.Describe::new);
  }

  QueueCall.Backlogs backlogs(QueueDefinition queue) {
    return call(queue, () -> {}, QueueCall.DescribeBacklogs::new);
  }

  QueueCall.Redriven redrive(QueueDefinition queue, int maxRecords) {
    long requestId = newId(random);
    return call(queue, () -> {}, target -> new QueueCall.Redrive(target, requestId, maxRecords));
  }

  QueueCall.Listed records(QueueDefinition queue, List<ListedRecord.State> states, @Nullable Integer partition,
      QueueCall.RecordPosition from, int maxRecords, int maxReadBytes) {
    return call(queue, () -> {},
        target -> new QueueCall.ListRecords(target, states, partition, from, maxRecords, maxReadBytes));
  }

  /** Returns the record's delivery count. */
  int change(QueueDefinition queue, RecordAction action, QueueCall.RecordPosition position) {
    boolean[] repeated = {false};
    RecordAction.Response response = router.<RecordAction.Response>call(queue.name(), RetryPolicy.DEFAULT, () -> {},
        (coordinator, image, timeoutMs, afterUnknown) -> {
          repeated[0] = afterUnknown;
          return coordinator.call(new QueueCall.ChangeRecord(target(queue, image), action, position), timeoutMs,
              HeldMemory.unlimited());
        });
    RecordErrors.requireDone(action, response.result(), repeated[0], RecordErrors.describe(queue, position));
    return response.deliveries();
  }

  Checkpoint.Page checkpoint(QueueDefinition queue, Checkpoint.@Nullable Cursor from) {
    return call(queue, () -> {}, target -> new QueueCall.Backup(target, from));
  }

  int restore(QueueDefinition queue, Checkpoint page) {
    long requestId = newId(random);
    return this.<Integer>call(queue, () -> {}, target -> new QueueCall.Restore(target, requestId, page));
  }

  private <A> A call(QueueDefinition queue, Runnable check, Function<QueueCall.Target, QueueCall<A>> call) {
    return call(router, RetryPolicy.DEFAULT, queue, check, call);
  }

  static <A> A call(CoordinatorRouter<QueueCalls> router, RetryPolicy policy, QueueDefinition queue, Runnable check,
      Function<QueueCall.Target, QueueCall<A>> call) {
    return router.call(queue.name(), policy, check, (coordinator, image, timeoutMs, _) -> coordinator
        .call(call.apply(target(queue, image)), timeoutMs, HeldMemory.unlimited()));
  }

  /** Returns the queue's current revision, or throws QUEUE_NOT_FOUND if the queue was deleted. */
  private static QueueCall.Target target(QueueDefinition queue, MetadataImage image) {
    QueueDefinition current = image.queues().current(queue);
    if (current == null) {
      throw ErrorCode.QUEUE_NOT_FOUND.exception("The " + queue.kind().label() + " " + queue.name() + " was deleted.");
    }
    return QueueCall.Target.of(current);
  }
}
