package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.OverdueTransaction;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.metadata.InternalTopic;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The termination protocol of the two-phase commit with presumed abort, for the partitions that this broker leads. It
 * ends the transactions whose marker or coordinator state an unclean election has lost, and which would block the
 * partition's consumers forever.
 *
 * <p>Safety does not depend on the age of a transaction. The age keeps ordinary transactions from causing requests, and
 * leaves a producer whose coordinator has lost its state the whole timeout to finish.
 */
public final class HangingTransactionResolver {
  private static final Logger LOG = LoggerFactory.getLogger(HangingTransactionResolver.class);
  /** The time for a coordinator to abort a transaction that has timed out. */
  private static final long GRACE_MS = 60_000;
  private static final long MARKER_TIMEOUT_MS = 30_000;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);
  /** Limits the size of the request for the outcomes. */
  private static final int MAX_PER_ROUND = 1_000;

  private final LongFunction<List<OverdueTransaction>> olderThan;
  private final long overdueMs;
  private final BrokerView view;
  private final TransactionGateway transactions;
  private final TerminationCheck<OverdueTransaction> check;
  private final LongAdder committed = new LongAdder();
  private final LongAdder aborted = new LongAdder();

  /** The numbers of markers that this broker has appended for hanging transactions. */
  public record Stats(long committed, long aborted) {}

  /**
   * @param olderThan returns the transactions that have been open for longer than the given milliseconds
   * @param maxTimeoutMs the setting {@code transaction.max.timeout.ms}
   */
  public HangingTransactionResolver(LongFunction<List<OverdueTransaction>> olderThan, int maxTimeoutMs, BrokerView view,
      TransactionGateway transactions) {
    this.olderThan = olderThan;
    this.overdueMs = maxTimeoutMs + GRACE_MS;
    this.view = view;
    this.transactions = transactions;
    this.check = new TerminationCheck<>(transactions, OverdueTransaction::producerId,
        (open, participants) -> participants.partitions().contains(open.id()));
  }

  /** Checks the overdue transactions once. They all stay open if any transaction coordinator is unavailable. */
  public void resolve() {
    if (view.image().topic(InternalTopic.TRANSACTIONS).isEmpty()) {
      return;
    }
    List<OverdueTransaction> candidates = olderThan.apply(overdueMs);
    if (candidates.isEmpty()) {
      return;
    }
    try {
      List<OverdueTransaction> hanging = check.ended(candidates).stream().limit(MAX_PER_ROUND).toList();
      // Only a leader change can lose a marker. Without one, the coordinator has lost its state, and a commit in the
      // same producer epoch can belong to another transaction.
      List<Producer> inherited = hanging.stream().filter(OverdueTransaction::inherited)
          .map(HangingTransactionResolver::producerOf).distinct().toList();
      Set<Producer> commits = inherited.isEmpty() ? Set.of() : Set.copyOf(transactions.findCommits(inherited));
      // A transaction also appears to hang at a replaced leader, whose successor has received the marker.
      if (!hanging.isEmpty() && view.catchUp(CATCH_UP_TIMEOUT)) {
        hanging.stream().filter(this::hasSameLeader)
            .forEach(open -> end(open, open.inherited() && commits.contains(producerOf(open))));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the next round checks again
    } catch (OttlaException e) {
      LOG.debug("event=hanging_transactions_not_checked reason=\"{}\"", e.getMessage());
    }
  }

  private boolean hasSameLeader(OverdueTransaction open) {
    return view.image().partition(open.id().topicId(), open.id().partition())
        .filter(state -> state.leaderEpoch() == open.leaderEpoch()).isPresent();
  }

  private static Producer producerOf(OverdueTransaction open) {
    return new Producer(open.producerId(), open.entry().epoch());
  }

  private void end(OverdueTransaction open, boolean commit) {
    try {
      open.partition().endHanging(open, commit, MARKER_TIMEOUT_MS);
    } catch (OttlaException e) {
      if (e.code().outcome() == Outcome.REFUSED) {
        LOG.debug("event=hanging_transaction_not_ended partition={} producerId={} reason=\"{}\"", open.id(),
            open.producerId(), e.getMessage());
        return;
      }
      // The marker may be in the log, so it is reported like any other.
    }
    (commit ? committed : aborted).increment();
    LOG.warn(
        "event=hanging_transaction_ended partition={} topic={} producerId={} producerEpoch={} firstOffset={} "
            + "lastOffset={} committed={} remedy=\"compare the transaction with its other partitions\"",
        open.id(), open.topic(), open.producerId(), open.entry().epoch(), open.entry().openOffset(), open.lastOffset(),
        commit);
  }

  public Stats stats() {
    return new Stats(committed.sum(), aborted.sum());
  }
}
