package io.ottla.broker.transaction;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.TransactionalOffsets.Staged;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.process.NodeThreads;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The termination protocol of the two-phase commit, for the groups that this broker coordinates. It drops the pending
 * offsets of transactions that have already ended. Such an offset reappears if a replica of the offsets topic has
 * missed its tombstone, and would block the group forever.
 *
 * <p>A transaction stays open at its coordinator until every group has committed its end. If it is no longer open, the
 * group's committed offset therefore already reflects the outcome, and dropping is right after a commit and after an
 * abort. The offsets of an open transaction are left to its coordinator, however old they are.
 */
public final class PendingOffsetResolver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PendingOffsetResolver.class);
  private static final long INTERVAL_SECONDS = 10;

  private final Supplier<List<Staged>> overdue;
  private final BrokerView view;
  private final TransactionGateway transactions;
  private final GroupGateway groups;
  private final ScheduledExecutorService timer = NodeThreads.timer("ottla-pending-offsets");

  /**
   * @param overdue returns the transactions whose offsets have been pending for long
   * @param groups sends requests as the broker itself
   */
  public PendingOffsetResolver(Supplier<List<Staged>> overdue, BrokerView view, TransactionGateway transactions,
      GroupGateway groups) {
    this.overdue = overdue;
    this.view = view;
    this.transactions = transactions;
    this.groups = groups;
  }

  public void start() {
    var _ = timer.scheduleWithFixedDelay(this::resolve, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  /** Checks the overdue offsets once. An offset stays pending if any transaction coordinator is unavailable. */
  public void resolve() {
    // The offsets are read before the transactions, so that a transaction that starts in between cannot look ended.
    List<Staged> candidates = overdue.get();
    if (candidates.isEmpty() || view.image().topic(InternalTopic.TRANSACTIONS).isEmpty()) {
      return;
    }
    try {
      // Confirmations cost records, so only the transactions that appear to have ended are checked with them.
      List<Staged> suspects = ended(candidates, false);
      if (!suspects.isEmpty()) {
        ended(suspects, true).forEach(this::drop);
      }
    } catch (OttlaException e) {
      LOG.debug("event=pending_offsets_not_checked reason=\"{}\"", e.getMessage());
    }
  }

  /** @param confirmed whether the coordinators must prove that they are current */
  private List<Staged> ended(List<Staged> candidates, boolean confirmed) {
    // A pending offset does not store its transactional id, so any coordinator may have its transaction.
    Map<Long, List<TransactionDescription>> open =
        (confirmed ? transactions.listOpenConfirmed() : transactions.list(true)).stream()
            .collect(Collectors.groupingBy(one -> one.producer().id()));
    return candidates.stream().filter(staged -> open.getOrDefault(staged.producerId(), List.of()).stream()
        .noneMatch(one -> mayInclude(one.id(), staged, confirmed))).toList();
  }

  /** A later transaction of the producer that includes the group drops the offsets itself when it ends. */
  private boolean mayInclude(String id, Staged staged, boolean confirmed) {
    try {
      return transactions.call(new TransactionCall.Describe(id, confirmed)).participants().groups()
          .contains(staged.group());
    } catch (OttlaException e) {
      logNotChecked(staged, e);
      return true;
    }
  }

  private void drop(Staged staged) {
    try {
      groups.call(new GroupCall.EndTransaction(staged.group(), staged.producerId(), staged.serial(), false));
      LOG.info("event=pending_offsets_resolved producerId={} serial={}", staged.producerId(), staged.serial());
    } catch (OttlaException e) {
      logNotChecked(staged, e);
    }
  }

  private static void logNotChecked(Staged staged, OttlaException e) {
    LOG.debug("event=pending_offsets_not_checked producerId={} reason=\"{}\"", staged.producerId(), e.getMessage());
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
