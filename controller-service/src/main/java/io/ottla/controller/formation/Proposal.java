package io.ottla.controller.formation;

import io.ottla.controller.raft.VoterSet;

/**
 * The initial quorum that the coordinating controller proposes during cluster bootstrap.
 *
 * @param ballot a number that increases with each attempt, so that a delayed older proposal can be detected
 * @param voters all initial voters with their directory ids
 */
public record Proposal(long ballot, String clusterId, VoterSet voters) {}
