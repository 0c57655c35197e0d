package io.ottla.controller.formation;

/**
 * The response to a cluster bootstrap proposal.
 *
 * @param agreed whether the responding controller has accepted and persisted the proposal
 * @param reason the reason for a rejection; empty if the proposal was accepted
 */
public record PrepareResponse(boolean agreed, String reason) {
  static PrepareResponse agree() {
    return new PrepareResponse(true, "");
  }

  static PrepareResponse reject(String reason) {
    return new PrepareResponse(false, reason);
  }
}
