package io.ottla.controller.raft;

/** The outcome of a vote request. */
public enum VoteResult {
  /** The vote is granted and durable. */
  GRANTED,
  /** The voter rejected the request, because it voted for another candidate, or its log or term is newer. */
  REFUSED,
  /** The voter ignored the request and did not adopt its term, because the voter has a live leader or is the leader. */
  DISREGARDED
}
