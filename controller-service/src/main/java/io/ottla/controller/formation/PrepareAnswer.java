package io.ottla.controller.formation;

/**
 * The response to a cluster bootstrap proposal.
 *
 * @param agreed whether the responding controller has accepted and persisted the proposal
 * @param reason the reason for a rejection; empty if the proposal was accepted
 */
public record PrepareAnswer(boolean agreed, String reason) {
  static PrepareAnswer agree() {
    return new PrepareAnswer(true, "");
  }

  static PrepareAnswer refuse(String reason) {
    return new PrepareAnswer(false, reason);
  }
}
