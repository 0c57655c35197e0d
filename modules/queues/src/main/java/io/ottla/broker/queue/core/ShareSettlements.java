package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.Now;
import java.util.ArrayList;
import java.util.List;

/**
 * The acknowledgements of a share consumer for one partition. The protocol has one result for each partition, so they
 * are applied together or not at all. Unlike a receipt, an acknowledgement is not accepted after its lease has expired.
 *
 * @param repeated whether an earlier attempt with an unknown outcome may have applied any of the settlements
 */
public record ShareSettlements(List<RangeSettlement> ranges, boolean repeated) {
  /** A gap does not count as a delivery, so the delay keeps a consumer that repeats it out of a busy loop. */
  private static final Settlement GAP = new Settlement(Settlement.Action.RETURN, 1_000, "");
  private static final Settlement RELEASE = of(Settlement.Action.RELEASE, "The share consumer released the record.");
  private static final Settlement REJECT = of(Settlement.Action.REJECT, "The share consumer rejected the record.");
  private static final Settlement CLOSE = of(Settlement.Action.RELEASE, "The consumer's share session ended.");

  private static Settlement of(Settlement.Action action, String reason) {
    return new Settlement(action, Settlement.DEFAULT, reason);
  }

  /**
   * Applies the settlements, or returns false and changes nothing. The caller must end the expired leases first.
   *
   * @param leaseMs the length of a renewed lease
   */
  public boolean applyTo(QueueState queue, int leaseMs, Now now) {
    List<List<Entry>> leased = new ArrayList<>(ranges.size());
    for (RangeSettlement one : ranges) {
      leased.add(leased(queue, one.range()));
      if (!one.action().isCleanup() && leased.getLast().size() < one.range().count()
          && queue.rules().settlesAtomically() && !(repeated && wasApplied(queue, one))) {
        return false;
      }
    }
    for (int i = 0; i < ranges.size(); i++) {
      RangeSettlement one = ranges.get(i);
      QueuePartition partition = queue.existing(one.range().partition());
      if (partition == null
          || (one.action() == ShareAction.DETACH && queue.rules().outlivesSession(queue.definition().settings()))) {
        continue;
      }
      Settlement how = switch (one.action()) {
        case ACCEPT -> Settlement.ACK;
        case RELEASE -> RELEASE;
        case REJECT -> REJECT;
        case RENEW -> new Settlement(Settlement.Action.EXTEND, leaseMs, "");
        case GAP -> queue.rules().settlesGap() ? Settlement.ACK : GAP;
        case RETURN -> Settlement.RETURN;
        case CLOSE, DETACH -> CLOSE;
      };
      leased.get(i).forEach(entry -> partition.deliveries().settle(entry.offset, one.range().holder(), how, now));
    }
    return true;
  }

  /** Returns the entries of the range's leases that have not ended. */
  private static List<Entry> leased(QueueState queue, LeaseRange range) {
    QueuePartition partition = queue.of(range.leaseAt(range.first()));
    List<Entry> leased = new ArrayList<>();
    for (Entry entry : partition == null ? List.<Entry>of() : partition.entriesFrom(range.first())) {
      if (entry.offset > range.last()) {
        break;
      }
      if (queue.rules().isLeasedTo(entry, range.holder())) {
        leased.add(entry);
      }
    }
    return leased;
  }

  /** Returns whether each record that is no longer leased to the holder is in a state that the action leads to. */
  private static boolean wasApplied(QueueState queue, RangeSettlement one) {
    LeaseRange range = one.range();
    QueuePartition partition = queue.of(range.leaseAt(range.first()));
    if (partition == null || range.last() >= partition.next() || one.action() == ShareAction.RENEW) {
      return false;
    }
    return (one.action() != ShareAction.ACCEPT && one.action() != ShareAction.REJECT)
        || partition.entriesFrom(range.first()).stream().takeWhile(entry -> entry.offset <= range.last())
            .allMatch(entry -> queue.rules().isLeasedTo(entry, range.holder())
                || (one.action() == ShareAction.REJECT && entry.state == Entry.State.DYING));
  }
}
