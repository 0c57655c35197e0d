package io.ottla.broker.replica;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The leader's view of the ISR. The committed ISR comes only from the metadata. While a proposal is pending, the
 * controller may already have accepted it, so the leader uses the maximal ISR: the largest set that could be in effect.
 */
sealed interface IsrState {
  /** Returns the ISR from the latest applied metadata. */
  List<Integer> committed();

  /** Returns the maximal ISR, whose members must all have a record before the high watermark passes it. */
  SortedSet<Integer> maximal();

  /** The state in which no proposal is pending. */
  record Committed(List<Integer> committed, SortedSet<Integer> maximal) implements IsrState {
    Committed(List<Integer> committed) {
      this(committed, Collections.unmodifiableSortedSet(new TreeSet<>(committed)));
    }
  }

  /**
   * The state in which a proposal has not yet been confirmed or superseded by the metadata.
   *
   * @param committed the ISR from the latest applied metadata
   * @param counted all replicas that any attempt of this proposal may have added to the ISR
   * @param proposal the proposal that was sent last
   * @param sending whether the leader is still waiting for the response
   * @param accepted whether the controller has accepted the proposal, so that only the metadata change is outstanding
   * @param uncertain whether the outcome of any attempt is unknown
   */
  record Pending(List<Integer> committed, List<Integer> counted, IsrProposal proposal, boolean sending,
      boolean accepted, boolean uncertain) implements IsrState {
    @Override
    public SortedSet<Integer> maximal() {
      TreeSet<Integer> members = new TreeSet<>(committed);
      members.addAll(counted);
      return members;
    }

    Pending sent(IsrProposal again) {
      return new Pending(committed, counted, again, true, false, uncertain);
    }

    Pending wasAccepted() {
      return new Pending(committed, counted, proposal, false, true, uncertain);
    }

    Pending wentUnknown() {
      return new Pending(committed, counted, proposal, false, false, true);
    }
  }
}
