package io.ottla.cluster.kit;

import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The status that a controller reports.
 *
 * @param directoryId the id of its metadata directory, or null if it has no readable directory
 * @param state its lifecycle state, which is {@code RUNNING} while it participates in the quorum
 * @param detail a description of the problem and its remedy, if there is a problem
 * @param role its Raft role, which is empty unless the controller is running
 * @param voters the node ids and directory ids of the voters that it knows, in the format of {@link #voter}
 * @param imageDigest the digest of the metadata at {@code appliedIndex}, or null until the controller is running
 */
public record QuorumView(int nodeId, @Nullable UUID directoryId, String state, String detail, String role, long term,
    int leaderId, List<String> voters, long commitIndex, long appliedIndex, @Nullable String imageDigest) {
  public static QuorumView of(int nodeId, QuorumStatusResponse status) {
    String role = status.role();
    return new QuorumView(nodeId, status.directoryId(), status.state(), status.detail(), role == null ? "" : role,
        status.term(), status.leaderId(),
        status.voters().stream().map(one -> voter(one.nodeId(), one.directoryId())).sorted().toList(),
        status.commitIndex(), status.appliedIndex(), status.imageDigest());
  }

  /** Formats a voter's node id and directory id. */
  public static String voter(int nodeId, @Nullable UUID directoryId) {
    return nodeId + "/" + directoryId;
  }

  /** Returns this controller's ids in the format of {@link #voter}. */
  public String self() {
    return voter(nodeId, directoryId);
  }

  public boolean leads() {
    return role.equals("LEADER");
  }
}
