package io.ottla.broker.transaction;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.TransactionalOffsets.Staged;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.InternalTopic;
import java.util.List;
import java.util.function.Supplier;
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
public final class PendingOffsetResolver {
  private static final Logger LOG = LoggerFactory.getLogger(PendingOffsetResolver.class);

  private final Supplier<List<Staged>> overdue;
  private final BrokerView view;
  private final TerminationCheck<Staged> check;
  private final GroupGateway groups;

  /**
   * @param overdue returns the transactions whose offsets have been pending for long
   * @param groups sends requests as the broker itself
   */
  public PendingOffsetResolver(Supplier<List<Staged>> overdue, BrokerView view, TransactionGateway transactions,
      GroupGateway groups) {
    this.overdue = overdue;
    this.view = view;
    this.check = new TerminationCheck<>(transactions, Staged::producerId,
        (staged, participants) -> participants.groups().contains(staged.group()));
    this.groups = groups;
  }

  /** Checks the overdue offsets once. An offset stays pending if any transaction coordinator is unavailable. */
  public void resolve() {
    List<Staged> candidates = overdue.get();
    if (candidates.isEmpty() || view.image().topic(InternalTopic.TRANSACTIONS).isEmpty()) {
      return;
    }
    try {
      check.ended(candidates).forEach(this::drop);
    } catch (OttlaException e) {
      LOG.debug("event=pending_offsets_not_checked reason=\"{}\"", e.getMessage());
    }
  }

  private void drop(Staged staged) {
    try {
      groups.call(new GroupCall.EndTransaction(staged.group(), staged.producerId(), staged.serial(), false));
      LOG.info("event=pending_offsets_resolved producerId={} serial={}", staged.producerId(), staged.serial());
    } catch (OttlaException e) {
      LOG.debug("event=pending_offsets_not_checked producerId={} reason=\"{}\"", staged.producerId(), e.getMessage());
    }
  }
}
