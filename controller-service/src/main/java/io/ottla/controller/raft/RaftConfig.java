package io.ottla.controller.raft;

/**
 * The timeouts and limits of the Raft quorum. The constructor validates the relations between them.
 *
 * @param tickMs the minimum interval between ticks, and thus the resolution of all timers
 * @param heartbeatMs the interval between a leader's heartbeats to each peer
 * @param electionMinMs the minimum time without a leader before an election; also how long a follower rejects
 *     candidates after it has heard from the leader
 * @param electionMaxMs the exclusive upper bound of the random election timeout
 * @param voteRoundMs how long a node waits for the replies to one round of pre-vote or vote requests
 * @param retryMinMs the minimum random back-off before a new pre-vote round
 * @param retryMaxMs the exclusive upper bound of that back-off
 * @param checkQuorumMs the time after which a leader that has not heard from a majority resigns
 * @param appendTimeoutMs the time after which an append without a reply is considered lost
 * @param maxInFlight the maximum number of appends with entries in flight to one follower
 * @param maxInFlightBytes the maximum bytes in flight to one follower
 * @param maxAppendEntries the maximum number of entries in one append
 * @param maxAppendBytes the maximum bytes in one append, unless a single entry is larger
 * @param maxEntryBytes the maximum size of one entry
 * @param maxUncommittedBytes the limit on uncommitted bytes, above which proposals are rejected with BUSY
 * @param snapshotChunkBytes the maximum snapshot bytes in one message
 * @param snapshotChunkTimeoutMs the time after which a snapshot chunk without a reply is resent
 * @param logTailEntries the number of entries kept in the log although a snapshot covers them, so that slow followers
 *     do not need a snapshot
 */
public record RaftConfig(int tickMs, int heartbeatMs, int electionMinMs, int electionMaxMs, int voteRoundMs,
    int retryMinMs, int retryMaxMs, int checkQuorumMs, int appendTimeoutMs, int maxInFlight, int maxInFlightBytes,
    int maxAppendEntries, int maxAppendBytes, int maxEntryBytes, int maxUncommittedBytes, int snapshotChunkBytes,
    int snapshotChunkTimeoutMs, int logTailEntries) {
  private static final int KIB = 1024;
  private static final int MIB = 1024 * KIB;
  private static final int TIMEOUT_UNIT_BYTES = 64 * KIB;
  /** The limit for the total size of the {@link #logTailEntries}. One entry can have several megabytes. */
  static final int LOG_TAIL_BYTES = 64 * MIB;

  /** Timeouts that are shorter than the defaults of a node, for tests and simulations. */
  public static final RaftConfig FAST = new RaftConfig(10, 50, 300, 600, 150, 50, 150, 500, 200, 8, 4 * MIB, 512,
      MIB, 5 * MIB, 16 * MIB, 512 * KIB, 2_000, 10_000);

  public RaftConfig {
    check(tickMs > 0 && tickMs * 2 <= heartbeatMs, "tick * 2 <= heartbeat");
    check(heartbeatMs * 5 <= electionMinMs, "heartbeat * 5 <= minimum election timeout");
    check(electionMinMs < electionMaxMs, "minimum election timeout < maximum election timeout");
    check(voteRoundMs > 0 && voteRoundMs <= electionMinMs, "0 < vote round <= minimum election timeout");
    check(retryMinMs > 0 && retryMinMs < retryMaxMs, "0 < minimum retry < maximum retry");
    check(checkQuorumMs >= electionMinMs, "check-quorum window >= minimum election timeout");
    check(appendTimeoutMs > heartbeatMs && appendTimeoutMs < electionMinMs,
        "heartbeat < append timeout < minimum election timeout");
    check(maxInFlight > 0 && maxAppendEntries > 0 && maxAppendBytes > 0, "limits > 0");
    check(maxInFlightBytes >= maxAppendBytes, "bytes in flight >= bytes of one append");
    check(maxEntryBytes >= maxAppendBytes, "bytes of one entry >= bytes of one append");
    check(maxUncommittedBytes >= maxEntryBytes, "uncommitted bytes >= bytes of one entry");
    check(snapshotChunkBytes > 0 && snapshotChunkTimeoutMs > 0 && logTailEntries >= 0, "snapshot limits > 0");
  }

  private static void check(boolean holds, String relation) {
    if (!holds) {
      throw new IllegalArgumentException("raft settings must satisfy: " + relation);
    }
  }

  /**
   * Returns the timeout for an append of the given size. The timeout grows with the size, because resending a large
   * append to a slow machine would delay it further.
   */
  long appendTimeoutMs(long bytes) {
    return appendTimeoutMs + appendTimeoutMs * (bytes / TIMEOUT_UNIT_BYTES);
  }

  /** Returns how long a leader keeps replicating to an observer that has stopped requesting the log. */
  int observerTimeoutMs() {
    return 10 * electionMinMs;
  }

  /** Returns the interval at which an observer repeats its request to receive the log. */
  public int observeIntervalMs() {
    return electionMinMs;
  }

  /**
   * Returns the delay between the elections of voters that learn simultaneously that their leader has exited. One
   * election should finish before the next starts.
   */
  int campaignStaggerMs() {
    return voteRoundMs / 3;
  }
}
