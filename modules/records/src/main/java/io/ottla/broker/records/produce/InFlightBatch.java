package io.ottla.broker.records.produce;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.records.routing.LeaderRouter;
import io.ottla.broker.runtime.RetryBackoff;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a batch from its first send attempt to its final outcome. If the first attempt succeeds, no thread blocks.
 * Otherwise, a virtual thread retries until the requests' deadline.
 *
 * <p>Any batch is retried after a retriable rejection, which certainly had no effect. Only an idempotent batch is also
 * retried after an unknown outcome, because the leader detects the duplicate. Once an attempt's outcome is unknown, the
 * batch's outcome stays unknown unless a retry is acknowledged. Not thread-safe, except for {@link #check}.
 */
public final class InFlightBatch {
  private static final Logger LOG = LoggerFactory.getLogger(InFlightBatch.class);
  /**
   * A request whose deadline is at most this much earlier than the batch's deadline waits for the batch's outcome,
   * which may be more certain than a timeout.
   */
  private static final long DEADLINE_TOLERANCE_MS = 500;

  private final LeaderRouter router;
  private final TopicIdPartition partition;
  private final SharedBatch batch;
  private final IdempotentProducer producer;
  private final Consumer<InFlightBatch> ended;
  private final long sinceMs;
  private final long retryUnknownMs;
  private volatile @Nullable AppendAttempt<AppendOutcome> attempt;

  /** A batch encoded with one producer id, epoch and sequence, and the first attempt to send it. */
  private record Sent(SharedBatch batch, ByteBuffer bytes, boolean idempotent, AppendAttempt<AppendOutcome> first) {}

  /**
   * @param retryUnknownMs how long the leader is certain to detect a retry
   * @param ended called once, when the producer is free for another batch
   */
  InFlightBatch(LeaderRouter router, TopicIdPartition partition, SharedBatch batch, IdempotentProducer producer,
      long retryUnknownMs, Consumer<InFlightBatch> ended) {
    this.router = router;
    this.partition = partition;
    this.batch = batch;
    this.producer = producer;
    this.retryUnknownMs = retryUnknownMs;
    this.ended = ended;
    this.sinceMs = router.nowMs();
  }

  SharedBatch batch() {
    return batch;
  }

  IdempotentProducer producer() {
    return producer;
  }

  long sinceMs() {
    return sinceMs;
  }

  /** Sends the first attempt without waiting for the response. */
  void start() {
    Sent sent;
    try {
      sent = send(batch);
    } catch (RuntimeException e) {
      end(internalError(e));
      return;
    }
    sent.first().outcome().thenAccept(outcome -> {
      if (outcome instanceof AppendOutcome.Ok) {
        end(acknowledged(sent, outcome));
      } else {
        NodeThreads.startVirtual("ottla-produce-retry", () -> end(recover(sent)));
      }
    });
  }

  /** Frees the in-flight slot before completing the requests, so that a client's next request finds it free. */
  private void end(@Nullable AppendOutcome outcome) {
    ended.accept(this);
    if (outcome != null) {
      batch.complete(outcome);
    }
  }

  private AppendOutcome internalError(RuntimeException e) {
    LOG.error("event=produce_failed partition={}", partition, e);
    return new AppendOutcome.Failed(ErrorCode.INTERNAL, "Internal broker error; the records may have been written.");
  }

  private Sent send(SharedBatch records) {
    // Idempotence requires acks=all, and a client that uses weaker acks does not need idempotent retries.
    IdempotentProducer.Identity identity = records.acks() == Acks.ALL ? producer.next() : null;
    ByteBuffer bytes = records.encode(identity);
    return new Sent(records, bytes, identity != null, attempt(records, bytes, identity != null, records.clients()));
  }

  private AppendAttempt<AppendOutcome> attempt(SharedBatch records, ByteBuffer bytes, boolean idempotent,
      List<Caller> clients) {
    AppendAttempt<AppendOutcome> next =
        new AppendAttempt<>(router.forCallers(clients), partition, idempotent, records.deadlineMs(), failed -> failed);
    next.send(
        (leader, timeoutMs) -> leader.append(partition, bytes.duplicate(), records.acks().wireValue(), timeoutMs));
    attempt = next;
    return next;
  }

  private AppendOutcome acknowledged(Sent sent, AppendOutcome outcome) {
    if (sent.idempotent()) {
      producer.acknowledged(sent.batch().records());
    }
    return outcome;
  }

  /** Retries a failed batch. Returns the outcome for all its requests, or null if each was completed separately. */
  private @Nullable AppendOutcome recover(Sent sent) {
    try {
      AppendOutcome outcome = conclude(sent);
      boolean ownFault = outcome instanceof AppendOutcome.Failed failed && failed.code().outcome() == Outcome.REFUSED
          && !failed.code().retriable();
      if (!ownFault || batch.requests().size() == 1) {
        return outcome;
      }
      // One request may have caused the rejection. Send each request alone, so that the others can succeed.
      for (PendingProduce one : batch.requests()) {
        SharedBatch alone = new SharedBatch(List.of(one));
        AppendOutcome own = conclude(send(alone));
        one.outliveRequest();
        alone.complete(own);
      }
      return null;
    } catch (RuntimeException e) {
      return internalError(e);
    }
  }

  /**
   * Retries a batch until its outcome is final. After an unclean election, the leader can have other state for this
   * producer and reject the sequence. If the batch was certainly not written, it is sent once more in a new epoch.
   */
  private AppendOutcome conclude(Sent sent) {
    AppendOutcome outcome = retry(sent);
    boolean outOfOrder = outcome instanceof AppendOutcome.Failed failed
        && failed.code() == ErrorCode.OUT_OF_ORDER_SEQUENCE;
    return sent.idempotent() && outOfOrder ? retry(send(sent.batch())) : outcome;
  }

  private AppendOutcome retry(Sent sent) {
    List<Caller> clients = sent.batch().clients();
    AppendOutcome.Failed unknown = null;
    AppendAttempt<AppendOutcome> last = sent.first();
    RetryBackoff backoff = router.backoff();
    while (true) {
      AppendOutcome outcome = last.outcome().join();
      if (!(outcome instanceof AppendOutcome.Failed failed)) {
        return acknowledged(sent, outcome);
      }
      if (failed.code().outcome() != Outcome.REFUSED) {
        unknown = failed;
        // The batch may have been written. Retry a shared batch on behalf of the broker, so that a client that has
        // since lost its permission cannot keep the other clients from learning the outcome.
        clients = clients.size() > 1 ? List.of() : clients;
      }
      boolean again = RetryBackoff.isRetriableRejection(failed.code())
          || (sent.idempotent() && LeaderRouter.isRetriableAfterUnknown(failed.code(), unknown != null));
      if (!again || !backoff.await(last.sentUnder(), sent.batch().deadlineMs() - router.nowMs())) {
        return unknown == null ? failed : unknown;
      }
      if (unknown != null && router.nowMs() - sinceMs >= retryUnknownMs) {
        return unknown; // the producer may have expired, and the leader would then write the batch again
      }
      last = attempt(sent.batch(), sent.bytes(), sent.idempotent(), clients);
    }
  }

  /** Times out the current attempt and any requests whose deadline has passed. May be called from any thread. */
  void check(long nowMs) {
    AppendAttempt<AppendOutcome> current = attempt;
    if (current != null) {
      current.check(nowMs);
    }
    for (PendingProduce one : batch.requests()) {
      long graceMs =
          batch.deadlineMs() - one.deadlineMs() <= DEADLINE_TOLERANCE_MS ? 2 * LeaderRouter.RESPONSE_GRACE_MS : 0;
      if (nowMs >= one.deadlineMs() + graceMs && !one.outcome().isDone()) {
        one.outliveRequest();
        one.outcome().complete(new AppendOutcome.Failed(ErrorCode.REQUEST_TIMED_OUT,
            "The records were sent, but not acknowledged in time; they may have been written."));
      }
    }
  }
}
