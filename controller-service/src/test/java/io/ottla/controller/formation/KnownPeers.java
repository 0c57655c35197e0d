package io.ottla.controller.formation;

import io.ottla.common.config.QuorumMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Controllers that say what they are, if the test knows an answer, and agree to nothing. */
public final class KnownPeers implements FormationPeers {
  final Map<QuorumMember, PeerIdentity> answers = new HashMap<>();
  final List<QuorumMember> asked = new ArrayList<>();

  @Override
  public Optional<PeerIdentity> identity(QuorumMember member) {
    asked.add(member);
    return Optional.ofNullable(answers.get(member));
  }

  @Override
  public Optional<PrepareResponse> prepare(QuorumMember member, Proposal proposal) {
    return Optional.empty();
  }

  @Override
  public Optional<Boolean> commit(QuorumMember member, Proposal proposal) {
    return Optional.empty();
  }
}
