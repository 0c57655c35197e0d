package io.ottla.controller.runtime;

import io.ottla.controller.raft.LogEntry;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.RaftNotice;
import io.ottla.controller.raft.Snapshot;
import io.ottla.controller.raft.VoterChange;
import io.ottla.controller.raft.VoterSet;
import java.util.List;

/** The Raft core's operations for code on the Raft thread. An instance is valid only during a call on that thread. */
interface RaftAccess {
  /** Returns the monotonic time in milliseconds. */
  long nowMs();

  /** Proposes one entry and immediately returns whether it was appended. */
  Proposed propose(long term, byte[] payload);

  /** Proposes a voter change and immediately returns whether it was appended. */
  Proposed changeVoters(VoterChange change);

  /** Requests the index for a linearizable read. The result arrives as a {@link RaftNotice} with the given id. */
  void readIndex(long readId);

  /** Notifies the core that a snapshot of this node's state is durable. */
  void snapshotWritten(Snapshot snapshot);

  /** Returns the voter set in effect at an applied index. */
  VoterSet votersAt(long index);

  /** Returns committed entries; see {@code RaftCore.readCommitted}. */
  List<LogEntry> readCommitted(long fromIndex, int maxEntries, int maxBytes);

  QuorumReport report();

  /** The immediate outcome of a proposal. */
  sealed interface Proposed {
    record Appended(long proposalId, long index) implements Proposed {}

    /** The proposal was rejected, and nothing was appended. */
    record Rejected(RaftNotice.RejectionReason reason) implements Proposed {}
  }
}
