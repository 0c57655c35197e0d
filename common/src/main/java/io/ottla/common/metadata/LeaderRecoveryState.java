package io.ottla.common.metadata;

/** Whether a partition is recovering from an unclean election or from the loss of the controller quorum. */
public enum LeaderRecoveryState {
  /** The normal state. */
  RECOVERED,
  /**
   * The leader was chosen by an unclean election and has not yet reported that its log is usable. The leader is the
   * only ISR member.
   */
  RECOVERING,
  /**
   * A {@link QuorumRecovery} has discarded the ISR and the ELR. The partition has no leader until the brokers have
   * reported their logs.
   */
  AWAITING_REPORTS
}
