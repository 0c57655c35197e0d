package io.ottla.broker.admin.monitor;

import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.Follower;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.VoterWire;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Status responses of a quorum in cluster c1, whose voters 1, 2 and 3 listen on the ports with those numbers. */
public final class Statuses {
  private static final List<VoterWire> VOTERS =
      IntStream.rangeClosed(1, 3).mapToObj(id -> new VoterWire(id, new UUID(0, id), "127.0.0.1", id)).toList();

  private Statuses() {
  }

  /** Returns a status with 40 committed entries. A leader reports that controller 3 lacks five of them. */
  public static QuorumStatusResponse of(int id, String role, long term, int leader) {
    boolean leads = role.equals("LEADER");
    List<Follower> followers = VOTERS.stream().filter(voter -> leads && voter.nodeId() != id)
        .map(voter -> voter.nodeId() == 3 ? new Follower(3, voter.directoryId(), true, 35, 5, 900, -1)
            : new Follower(voter.nodeId(), voter.directoryId(), true, 40, 0, 10, -1))
        .toList();
    return new QuorumStatusResponse(id, new UUID(0, id), "c1", "RUNNING", "", role, leads, term, leader, null, 40, 40,
        40,
        40, 1, 0, 0, -1, null, leads ? -1 : 20, VOTERS, 1, List.of(), followers);
  }

  static QuorumStatusResponse starting(int id, @Nullable String clusterId) {
    return new QuorumStatusResponse(id, null, clusterId, "STARTING", "", null, false, 0, -1, null, 0, 0, 0, 0, 0, 0, 0,
        -1,
        null, -1, List.of(), 0, List.of(), List.of());
  }
}
