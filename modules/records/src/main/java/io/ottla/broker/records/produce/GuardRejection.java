package io.ottla.broker.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Map;
import java.util.UUID;

/** The rejection of a producer session's request or of a conditional write, with the value that the leader expects. */
public final class GuardRejection extends OttlaException {
  private static final long serialVersionUID = 1L;

  private final UUID topicId;
  private final long current;

  private GuardRejection(ErrorCode code, String message, Map<String, Object> details, UUID topicId, long current) {
    super(code, message, details);
    this.topicId = topicId;
    this.current = current;
  }

  static GuardRejection fenced(UUID topicId, long epoch, long currentEpoch) {
    return new GuardRejection(ErrorCode.SESSION_FENCED, "The producer has epoch " + epoch + ", but its id has since "
        + "been used with epoch " + currentEpoch + ". Stop this producer, or start a higher epoch at sequence 0.",
        Map.of(), topicId, currentEpoch);
  }

  static GuardRejection sequenceGap(UUID topicId, long sequence, long expected) {
    return new GuardRejection(ErrorCode.SESSION_SEQUENCE_GAP, "The request has sequence " + sequence
        + ", but the partition expects " + expected + " from this producer. Send that request first.", Map.of(),
        topicId, expected);
  }

  static GuardRejection sequenceTooOld(UUID topicId, long sequence, long last) {
    return new GuardRejection(ErrorCode.SESSION_SEQUENCE_TOO_OLD, "The request has sequence " + sequence
        + ", but this producer has reached " + last + ", so the partition cannot compare it with the original. If the "
        + "request is a retry, it is already written. If the producer has restarted, use a higher epoch, and start at "
        + "sequence 0.", Map.of(), topicId, last);
  }

  static GuardRejection offsetMismatch(UUID topicId, String expectation, long endOffset) {
    return new GuardRejection(ErrorCode.OFFSET_MISMATCH, "The partition ends at offset " + endOffset
        + ", but the request expects " + expectation + ". Read the partition again before you retry.",
        Map.of("end_offset", endOffset), topicId, endOffset);
  }

  public UUID topicId() {
    return topicId;
  }

  /** Returns the session's epoch, its expected or last sequence, or the end offset, depending on the code. */
  public long current() {
    return current;
  }
}
