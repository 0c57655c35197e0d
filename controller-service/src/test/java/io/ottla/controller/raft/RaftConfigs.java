package io.ottla.controller.raft;

/** Timings and limits that differ from the defaults. */
public final class RaftConfigs {
  private RaftConfigs() {
  }

  /** The same with other limits of appends; an entry may be as large as an append. */
  public static RaftConfig withAppendLimits(RaftConfig of, int inFlight, int inFlightBytes, int entries, int bytes,
      int uncommittedBytes) {
    return new RaftConfig(of.tickMs(), of.heartbeatMs(), of.electionMinMs(), of.electionMaxMs(), of.voteRoundMs(),
        of.retryMinMs(), of.retryMaxMs(),
        of.checkQuorumMs(), of.appendTimeoutMs(), inFlight, inFlightBytes, entries, bytes, bytes, uncommittedBytes,
        of.snapshotChunkBytes(), of.snapshotChunkTimeoutMs(), of.logTailEntries());
  }

  /** The same with other limits of snapshots. */
  public static RaftConfig withSnapshotLimits(RaftConfig of, int chunkBytes, int chunkTimeoutMs, int tailEntries) {
    return new RaftConfig(of.tickMs(), of.heartbeatMs(), of.electionMinMs(), of.electionMaxMs(), of.voteRoundMs(),
        of.retryMinMs(), of.retryMaxMs(),
        of.checkQuorumMs(), of.appendTimeoutMs(), of.maxInFlight(), of.maxInFlightBytes(), of.maxAppendEntries(),
        of.maxAppendBytes(), of.maxEntryBytes(),
        of.maxUncommittedBytes(), chunkBytes, chunkTimeoutMs, tailEntries);
  }

  /** The same limits with every time multiplied; the tick stays. */
  public static RaftConfig scaled(RaftConfig of, int factor) {
    return new RaftConfig(of.tickMs(), of.heartbeatMs() * factor, of.electionMinMs() * factor,
        of.electionMaxMs() * factor, of.voteRoundMs() * factor, of.retryMinMs() * factor, of.retryMaxMs() * factor,
        of.checkQuorumMs() * factor, of.appendTimeoutMs() * factor, of.maxInFlight(), of.maxInFlightBytes(),
        of.maxAppendEntries(), of.maxAppendBytes(), of.maxEntryBytes(), of.maxUncommittedBytes(),
        of.snapshotChunkBytes(), of.snapshotChunkTimeoutMs() * factor, of.logTailEntries());
  }

  /** The same limits with another heartbeat interval and election timeout. */
  static RaftConfig withTimeouts(RaftConfig of, int heartbeatMs, int electionMinMs) {
    return new RaftConfig(of.tickMs(), heartbeatMs, electionMinMs, 2 * electionMinMs, of.voteRoundMs(),
        of.retryMinMs(), of.retryMaxMs(), 2 * electionMinMs, of.appendTimeoutMs(), of.maxInFlight(),
        of.maxInFlightBytes(), of.maxAppendEntries(), of.maxAppendBytes(), of.maxEntryBytes(),
        of.maxUncommittedBytes(), of.snapshotChunkBytes(), of.snapshotChunkTimeoutMs(), of.logTailEntries());
  }
}
