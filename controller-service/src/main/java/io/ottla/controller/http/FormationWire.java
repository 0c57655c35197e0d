package io.ottla.controller.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.config.QuorumMember;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse.VoterWire;
import io.ottla.controller.formation.FormationStage;
import io.ottla.controller.formation.PeerIdentity;
import io.ottla.controller.formation.Proposal;
import io.ottla.controller.raft.RecoveryIdentity;
import io.ottla.controller.raft.ReplicaKey;
import io.ottla.controller.raft.Voter;
import io.ottla.controller.raft.VoterSet;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON requests and responses of cluster bootstrap, in which the initial voters form the quorum. */
public final class FormationWire {
  private FormationWire() {
  }

  /**
   * The response to {@code GET /raft/v1/identity}, with which controllers identify each other during cluster bootstrap.
   *
   * @param formatted whether the controller already belongs to a cluster
   * @param metadataLevels the levels that the controller supports
   */
  public record Identity(int nodeId, UUID directoryId, boolean formatted, String stage, long ballot,
      @Nullable String configuredClusterId, List<QuorumMember> initialVoters, @Nullable String clusterId,
      @Nullable List<VoterWire> voters, FeatureRange metadataLevels,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long recoveryEpoch,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RecoveryIdentity recovery) {
    public static Identity of(PeerIdentity identity) {
      VoterSet voters = identity.voters();
      return new Identity(identity.nodeId(), identity.directoryId(), identity.stage() == FormationStage.FORMED,
          identity.stage().name(), identity.ballot(), identity.configuredClusterId(), identity.initialVoters(),
          identity.clusterId(), voters == null ? null : members(voters.voters()), identity.levels(),
          identity.recoveryEpoch(), identity.recovery());
    }

    /** Throws {@link IOException} if a field is missing or invalid. */
    public PeerIdentity toPeerIdentity() throws IOException {
      try {
        return new PeerIdentity(nodeId, directoryId, FormationStage.valueOf(stage), ballot, configuredClusterId,
            initialVoters, clusterId, voters == null ? null : voterSet(voters),
            Objects.requireNonNull(metadataLevels, "metadataLevels"), recoveryEpoch, recovery);
      } catch (IllegalArgumentException | NullPointerException e) {
        throw new IOException("invalid controller identity: " + e.getMessage(), e);
      }
    }
  }

  /**
   * The request body of {@code POST /raft/v1/formation/prepare} and {@code /commit}: a proposed initial quorum.
   *
   * @param metadataLevels the levels that the bootstrap coordinator supports
   */
  public record Quorum(long ballot, String clusterId, List<VoterWire> voters, FeatureRange metadataLevels) {
    public static Quorum of(Proposal proposal) {
      return new Quorum(proposal.ballot(), proposal.clusterId(), members(proposal.voters().voters()),
          MetadataLevel.SUPPORTED);
    }

    /** Throws {@link IOException} if a field is missing or invalid. */
    public Proposal toProposal() throws IOException {
      if (clusterId == null || clusterId.isEmpty() || voters == null || ballot < 1) {
        throw new IOException("invalid quorum proposal: a field is missing");
      }
      try {
        return new Proposal(ballot, clusterId, voterSet(voters));
      } catch (IllegalArgumentException | NullPointerException e) {
        throw new IOException("invalid quorum proposal: " + e.getMessage(), e);
      }
    }
  }

  /** The response to {@code POST /raft/v1/formation/commit}. */
  public record Committed(boolean formed) {}

  public static List<VoterWire> members(List<Voter> voters) {
    return voters.stream().map(
        voter -> new VoterWire(voter.key().nodeId(), voter.key().directoryId(), voter.host(), voter.port())).toList();
  }

  private static VoterSet voterSet(List<VoterWire> members) {
    return new VoterSet(members.stream().map(member -> {
      if (member.directoryId() == null || member.host() == null) {
        throw new IllegalArgumentException("a voter without directory or host");
      }
      return new Voter(new ReplicaKey(member.nodeId(), member.directoryId()), member.host(), member.port());
    }).toList());
  }
}
