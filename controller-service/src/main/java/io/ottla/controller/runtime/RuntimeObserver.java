package io.ottla.controller.runtime;

import io.ottla.controller.raft.Role;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import java.util.List;

/** Receives events for metrics on the controller's threads. The methods must return quickly and must not throw. */
public interface RuntimeObserver {
  RuntimeObserver NONE = new RuntimeObserver() {};

  default void flushed(long nanos) {
  }

  default void roleChanged(Role from, Role to) {
  }

  /** Called with the new voters and observers whenever they change. */
  default void peers(VoterSet voters, List<Voter> observers) {
  }

  default void snapshotWritten(long millis) {
  }

  /** Called when a committed entry elects a partition leader that may lack committed records. */
  default void uncleanElection() {
  }

  /** Called after a command ran on the Raft thread, with its queue time and its execution time. */
  default void executed(long waitedNanos, long tookNanos) {
  }

  /** Called after a metadata change was committed and applied, with the time since it was proposed. */
  default void committed(long nanos) {
  }
}
