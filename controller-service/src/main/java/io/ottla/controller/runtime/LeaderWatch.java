package io.ottla.controller.runtime;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.process.ProcessWatcher;
import io.ottla.controller.raft.QuorumReport;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Detects a crashed leader. It watches the process of the leader that this controller follows and reports when that
 * process exits, so that the election starts immediately instead of after the election timeout. It learns of leader
 * changes through {@link #follow}.
 */
public final class LeaderWatch implements AutoCloseable {
  /**
   * How long (two heartbeat intervals) a leader must refuse connections if the watcher has never connected to it. The
   * leader was heard from recently, so refused connections are significant even without an earlier connection.
   */
  private static final long UNPROVEN_MS = 100;

  private final Function<Voter, Endpoint> addresses;
  private final ProcessWatcher<ReplicaKey> watcher;
  private @Nullable ReplicaKey watched;

  /**
   * @param addresses resolves a voter's current address, which may differ from its address when it became a voter
   * @param gone called on another thread with the leader whose process has exited
   */
  public LeaderWatch(ProcessWatcher.Factory watchers, Function<Voter, Endpoint> addresses, Consumer<ReplicaKey> gone) {
    this.addresses = addresses;
    this.watcher = watchers.create((ReplicaKey leader, long _) -> gone.accept(leader));
  }

  /**
   * Updates the watched leader from a new controller status. While no leader is known, the previous leader remains
   * watched, because it may be re-elected. Must be called on the Raft thread.
   */
  public void follow(ControllerStatus status) {
    QuorumReport quorum = status.quorum();
    ReplicaKey leader = quorum.leader();
    if (leader == null || leader.equals(watched)) {
      return;
    }
    if (leader.equals(quorum.self())) {
      watched = leader;
      watcher.watch(List.of());
      return;
    }
    quorum.voters().find(leader).map(addresses).ifPresent(address -> {
      watched = leader;
      watcher.watch(List.of(new ProcessWatcher.Target<>(leader, address.host(), address.port(), UNPROVEN_MS)));
    });
  }

  @Override
  public void close() {
    watcher.close();
  }
}
