package io.ottla.controller.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The queue of this leader's uncommitted proposals, in log order, and their total size in bytes. */
final class PendingProposals {
  private final Deque<Pending> queue = new ArrayDeque<>();
  private long bytes;

  long bytes() {
    return bytes;
  }

  void add(long proposalId, long lastIndex, long size) {
    queue.add(new Pending(proposalId, lastIndex, size));
    bytes += size;
  }

  /** Removes the proposals up to the commit index and adds a commit notice for each. */
  void committed(long commitIndex, List<RaftNotice> notices) {
    for (Pending first = queue.peek(); first != null && first.lastIndex <= commitIndex; first = queue.peek()) {
      queue.remove();
      bytes -= first.size;
      notices.add(new RaftNotice.ProposalCommitted(first.proposalId, first.lastIndex));
    }
  }

  /** Reports the outcome of all pending proposals as unknown, because this node has lost leadership. */
  void abandon(List<RaftNotice> notices) {
    queue.forEach(pending -> notices.add(new RaftNotice.ProposalIndeterminate(pending.proposalId)));
    queue.clear();
    bytes = 0;
  }

  private record Pending(long proposalId, long lastIndex, long size) {}
}
