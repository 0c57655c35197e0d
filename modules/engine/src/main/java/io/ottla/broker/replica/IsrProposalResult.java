package io.ottla.broker.replica;

import io.ottla.common.error.ErrorCode;

/** The result of an ISR proposal, as far as the leader knows. */
public sealed interface IsrProposalResult {
  /**
   * The controller accepted the proposal. It takes effect on the leader when the metadata change arrives.
   *
   * @param partitionEpoch the resulting partition epoch
   */
  record Accepted(int partitionEpoch) implements IsrProposalResult {}

  /** The controller rejected the proposal, or the proposal never reached an active controller. */
  record Refused(ErrorCode code) implements IsrProposalResult {}

  /** No response arrived, so the proposal may or may not have been applied. */
  record Unknown() implements IsrProposalResult {}
}
