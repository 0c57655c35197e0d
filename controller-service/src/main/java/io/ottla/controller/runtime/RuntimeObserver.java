package io.ottla.controller.runtime;

import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import java.util.List;

/** Receives what metrics count. Called on the runtime's threads; must be quick and must not throw. */
public interface RuntimeObserver {
  RuntimeObserver NONE = new RuntimeObserver() {};

  /** The log was forced. */
  default void forced(long nanos) {
  }

  /** The voter's role changed. */
  default void roleChanged(Role from, Role to) {
  }

  /** The voters and observers from now on. */
  default void peers(VoterSet voters, List<Voter> observers) {
  }

  /** A snapshot was written, in so many milliseconds. */
  default void snapshotWritten(long millis) {
  }

  /** A committed entry elected a leader that may lack committed records. */
  default void uncleanElection() {
  }

  /** A command had its turn on the Raft thread. */
  default void executed(long waitedNanos, long tookNanos) {
  }

  /** A decision was proposed, committed and applied. */
  default void committed(long nanos) {
  }
}
