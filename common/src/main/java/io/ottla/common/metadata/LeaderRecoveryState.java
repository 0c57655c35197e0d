package io.ottla.common.metadata;

/** Whether a partition's leader is still recovering from an unclean election. */
public enum LeaderRecoveryState {
  /** The normal state. */
  RECOVERED,
  /**
   * The leader was chosen by an unclean election and has not yet reported that its log is usable. The leader is the
   * only ISR member.
   */
  RECOVERING
}
