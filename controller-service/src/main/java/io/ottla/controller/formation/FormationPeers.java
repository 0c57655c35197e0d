package io.ottla.controller.formation;

import io.ottla.common.config.QuorumMember;
import java.util.Optional;

/**
 * The client for requests to other controllers during cluster bootstrap. Each call blocks for a bounded time and
 * returns an empty result if no response arrives.
 */
public interface FormationPeers {
  /** Returns the identity and bootstrap stage of the controller at the member's address. */
  Optional<PeerIdentity> identity(QuorumMember member);

  /** Requests that the member durably accept the proposal. */
  Optional<PrepareResponse> prepare(QuorumMember member, Proposal proposal);

  /** Notifies the member that the proposal is committed. Returns true if the member is now a voter. */
  Optional<Boolean> commit(QuorumMember member, Proposal proposal);
}
