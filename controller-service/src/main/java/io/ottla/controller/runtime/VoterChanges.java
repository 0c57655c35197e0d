package io.ottla.controller.runtime;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.controller.raft.RaftNotice;
import io.ottla.controller.raft.VoterChange;

/**
 * Converts the reason for a rejected voter change into the error that the operator receives. The CLI matches the phrase
 * "is a voter already", so that phrase must not change.
 */
final class VoterChanges {
  private VoterChanges() {
  }

  static OttlaException rejected(VoterChange change, RaftNotice.RejectionReason reason) {
    String replica = switch (change) {
      case VoterChange.Add(var voter) -> voter.key().toString();
      case VoterChange.Remove(var key) -> key.toString();
    };
    return switch (reason) {
      case NOT_LEADER, TRANSFERRING -> ControllerLoop.notController();
      case BUSY -> new OttlaException(ErrorCode.BUSY, "too many metadata changes are in progress; retry the request");
      case CHANGE_PENDING -> new OttlaException(ErrorCode.BUSY,
          "another voter change is not committed yet, and voters change one at a time; retry the request");
      case NOT_CAUGHT_UP -> new OttlaException(ErrorCode.BUSY,
          replica + " is not a caught-up observer of this leader; start the controller, wait until it has replicated "
              + "the log, and retry");
      case ALREADY_VOTER -> new OttlaException(ErrorCode.INVALID_REQUEST, replica + " is a voter already");
      case NOT_REMOVABLE -> new OttlaException(ErrorCode.INVALID_REQUEST, replica + " is not a voter, or is the only "
          + "voter");
      case WOULD_LOSE_QUORUM -> new OttlaException(ErrorCode.INVALID_REQUEST,
          "no majority of the new voter set is responding, so the quorum could not commit after this change; restore "
              + "the unresponsive voters, or remove them first");
      case TOO_LARGE -> new OttlaException(ErrorCode.INVALID_REQUEST, "the voter set is too large for one entry");
    };
  }
}
