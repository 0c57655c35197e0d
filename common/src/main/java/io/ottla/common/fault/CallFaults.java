package io.ottla.common.fault;

/**
 * The network faults injected into this node's requests to one peer. To block all traffic from one node to another,
 * both nodes need a rule: the sender drops its requests, and the receiver drops the responses to its own requests.
 *
 * @param peer the {@code host:port} that this node uses for the peer's internal listener, or {@code *} for all peers
 *     without a specific rule
 * @param dropRequests whether requests are dropped
 * @param dropAnswers whether responses are dropped after the peer has processed the request
 * @param delayRequestsMs the delay added to requests, in milliseconds
 * @param delayAnswersMs the delay added to responses, in milliseconds
 */
public record CallFaults(String peer, boolean dropRequests, boolean dropAnswers, long delayRequestsMs,
    long delayAnswersMs) {
  /** The wildcard peer, which matches all peers without a specific rule. */
  public static final String EVERYONE = "*";
  public static final CallFaults NONE = new CallFaults(EVERYONE, false, false, 0, 0);
  private static final long MAX_DELAY_MS = 60_000;

  public CallFaults {
    if (peer == null || peer.isEmpty()) {
      throw new IllegalArgumentException("peer must be host:port, or *");
    }
    boolean inRange = delayRequestsMs >= 0 && delayRequestsMs <= MAX_DELAY_MS && delayAnswersMs >= 0
        && delayAnswersMs <= MAX_DELAY_MS;
    if (!inRange) {
      throw new IllegalArgumentException("delays must be between 0 and " + MAX_DELAY_MS);
    }
  }
}
