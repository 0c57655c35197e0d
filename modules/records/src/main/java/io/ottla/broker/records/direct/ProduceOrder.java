package io.ottla.broker.records.direct;

import io.ottla.broker.log.producer.UnknownProducerException;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.records.direct.RejectedBatches.Position;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.time.MonotonicClock;

/**
 * Keeps the batches of one connection in order across temporary rejections, while this broker remains the leader. Not
 * thread-safe.
 *
 * <p>The log checks the order of an idempotent producer's batches, with the help of the {@link RetryDetector}. Any
 * other batch is first <em>held</em>: the broker repeats the append itself, and the later requests wait. Only if the
 * cause persists does the client get the error, and {@link RejectedBatches} then keeps the later batches out.
 *
 * <p>If the broker cannot recognize a client's retries, it cannot keep their order through a long outage. Such a client
 * gets NOT_ENOUGH_REPLICAS without a hold, as from Kafka.
 */
final class ProduceOrder {
  /** Half of the usual request timeout. */
  static final long MAX_HOLD_MS = 15_000;
  /**
   * A partition can lack replicas for hours, and holding its batch also delays the connection's other partitions. Held
   * requests keep their memory, so on a busy broker they may be waiting for each other.
   */
  static final long MAX_SHORT_HOLD_MS = 5_000;
  /**
   * How long the rejection of an overtaking batch is delayed. The Java client puts a rejected batch at the head of its
   * queue, and backs off. After an immediate rejection, it might never send the older batches that are queued next.
   */
  static final long OVERTAKING_HOLD_MS = 200;

  private final BrokerView view;
  private final ProducerConnection connection;
  private final MonotonicClock clock;
  private final RetryDetector retries;
  private final RejectedBatches rejected;
  private final RequestCounts requests = new RequestCounts();

  /** A batch whose turn has come. */
  final class Turn {
    private final PartitionBatch batch;
    private final DirectPartition.AppendOptions options;
    private final boolean idempotent;
    private final boolean recognizable;
    private final boolean oldest;
    private final Position position;

    private Turn(PartitionBatch batch, DirectPartition.AppendOptions options) {
      this.batch = batch;
      this.options = options;
      this.idempotent = batch.producer() != null;
      // Even a failed append can change the header of the batch.
      this.recognizable = connection.hasRecognizableRetries(batch.batch());
      this.oldest = retries.onArrival(batch);
      this.position = isRetriedWithoutSequence() ? rejected.position(batch) : Position.CLEAR;
    }

    /** A client never retries with acks=0. */
    private boolean isRetriedWithoutSequence() {
      return !idempotent && options.acks() != 0;
    }

    /** See {@link RetryDetector#onArrival}. */
    boolean isOldest() {
      return oldest;
    }

    /** Rejects a batch that may be older than this. The limit leaves a client enough time to retry the batch. */
    void requireYoungerThan(long ageMs) {
      retries.requireSentAfter(clock.millis() - Math.max(ageMs, RetryDetector.MAX_AGE_MS));
    }

    /** Returns whether the batch must be rejected with {@link #overtaking} instead of being appended. */
    boolean isBlocked() {
      return position == Position.BLOCKED || position == Position.SKIPPED;
    }

    /**
     * BUSY makes a client refresh its metadata. That request would count as in flight, and could displace the oldest
     * batch in every round of the Java client's retries.
     */
    OttlaException overtaking() {
      return new OvertakingException(rejected.reversesBatches(batch) ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.BUSY);
    }

    /** Returns whether to attempt the append again, after the request has been held for {@code heldMs}. */
    boolean shouldHold(OttlaException error, long heldMs) {
      if (!isTemporary(error.code()) || connection.isStopping() || (options.acks() != 0 && connection.isClientGone())) {
        return false;
      }
      if (position != Position.CLEAR) {
        // A partition whose outage has outlasted one hold does not delay the connection again.
        return position == Position.BLOCKED && error instanceof OvertakingException && rejected.reversesBatches(batch)
            && heldMs < Math.min(OVERTAKING_HOLD_MS, options.clientTimeoutMs() / 2);
      }
      boolean brief = error.code() == ErrorCode.NOT_ENOUGH_REPLICAS || error.code() == ErrorCode.BUSY;
      long maxMs = brief ? MAX_SHORT_HOLD_MS : MAX_HOLD_MS;
      return !failsFast(error) && heldMs < Math.min(maxMs, options.clientTimeoutMs() / 2)
          && ((view.outdated() && !(error instanceof UnknownProducerException)) || (!idempotent && mayLead(batch)));
    }

    private boolean failsFast(OttlaException error) {
      return error.code() == ErrorCode.NOT_ENOUGH_REPLICAS && !idempotent && !recognizable && !view.outdated();
    }

    void onAppended() {
      if (position == Position.NEXT_RETRY) {
        rejected.onSettled(batch);
      }
    }

    /** Records a rejection, and returns the error for the client. It is permanent if a retry could be out of order. */
    OttlaException onRejected(OttlaException error) {
      if (error instanceof UnknownProducerException) {
        retries.onUnknownProducer(batch, clock.millis());
      } else if (!isTemporary(error.code())) {
        onAppended();
      } else if (error.code() == ErrorCode.NOT_LEADER && !view.outdated() && !mayLead(batch)) {
        rejected.forget(batch);
      } else if (position == Position.SKIPPED) {
        return outOfOrder("the broker has stopped waiting for its retry, and accepts later batches");
      } else if (failsFast(error) && requests.current() == requests.newest()) {
        rejected.forget(batch);
      } else if (isRetriedWithoutSequence()
          && !rejected.tryRemember(batch, recognizable, error instanceof OvertakingException)) {
        return outOfOrder("the broker has no memory to keep its retry in order");
      }
      return error;
    }
  }

  /** Rejects a batch that the partition would otherwise accept. */
  private static final class OvertakingException extends OttlaException {
    private static final long serialVersionUID = 1L;

    OvertakingException(ErrorCode code) {
      super(code, "An earlier batch for this partition was rejected, and this batch must not overtake it. "
          + "Retry the unacknowledged batches in order.");
    }
  }

  ProduceOrder(BrokerView view, ProducerConnection connection, MonotonicClock clock) {
    this.view = view;
    this.connection = connection;
    this.clock = clock;
    this.retries = new RetryDetector(clock.millis() - connection.ageMs());
    this.rejected = new RejectedBatches(connection, clock, requests);
  }

  RequestCounts requests() {
    return requests;
  }

  /** Must be called once for every batch, in the order of arrival, after the previous turn has ended. */
  Turn next(PartitionBatch batch, DirectPartition.AppendOptions options) {
    return new Turn(batch, options);
  }

  private static OttlaException outOfOrder(String reason) {
    return ErrorCode.OUT_OF_ORDER_SEQUENCE.exception("The batch was not written. It was temporarily rejected, and "
        + reason + ". Enable idempotence in the producer.");
  }

  /** Clients also retry for an unknown topic or partition, because a broker's metadata can lag behind theirs. */
  private static boolean isTemporary(ErrorCode code) {
    return (code.outcome() == Outcome.REFUSED && code.retriable()) || code == ErrorCode.UNKNOWN_TOPIC
        || code == ErrorCode.UNKNOWN_PARTITION;
  }

  /** Returns whether this broker leads the partition, or could become its leader again after it was fenced. */
  private boolean mayLead(PartitionBatch batch) {
    var image = view.image();
    return image.topic(batch.topic()).filter(_ -> batch.partition() >= 0)
        .flatMap(topic -> image.partition(topic.id(), batch.partition())).filter(this::mayLead).isPresent();
  }

  private boolean mayLead(PartitionState state) {
    return state.hasLeader() ? state.leader() == view.brokerId() : state.replicas().contains(view.brokerId());
  }
}
