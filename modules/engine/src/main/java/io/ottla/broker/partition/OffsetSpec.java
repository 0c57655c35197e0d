package io.ottla.broker.partition;

import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;

/** Specifies the offset at which a read of a partition starts. */
public sealed interface OffsetSpec {
  record At(long offset) implements OffsetSpec {
    @Override
    public String toString() {
      return Long.toString(offset);
    }
  }

  record Earliest() implements OffsetSpec {}

  /** Starts {@code count} offsets before the end of the readable offsets, but not before the log start offset. */
  record BeforeEnd(long count) implements OffsetSpec {}

  /**
   * Starts at the first record whose timestamp is at least the given one, or at the end if there is no such
   * record.
   *
   * @param timestamp milliseconds since the Unix epoch, from 0 to {@link ForwardReadRequest#MAX_TIMESTAMP}
   */
  record AtTime(long timestamp) implements OffsetSpec {}

  static OffsetSpec earliest() {
    return new Earliest();
  }

  /** Returns a specification that starts at the end of the readable offsets. */
  static OffsetSpec latest() {
    return new BeforeEnd(0);
  }

  /** Encodes this specification as a single number for inter-broker messages. */
  default long wire() {
    return switch (this) {
      case At at -> at.offset();
      case Earliest _ -> ForwardReadRequest.EARLIEST;
      case BeforeEnd end -> ForwardReadRequest.LATEST - end.count();
      case AtTime time -> ForwardReadRequest.AT_TIMESTAMP + time.timestamp();
    };
  }

  static OffsetSpec ofWire(long number) {
    if (number >= 0) {
      return new At(number);
    }
    if (number == ForwardReadRequest.EARLIEST) {
      return earliest();
    }
    return number <= ForwardReadRequest.AT_TIMESTAMP + ForwardReadRequest.MAX_TIMESTAMP
        ? new AtTime(number - ForwardReadRequest.AT_TIMESTAMP)
        : new BeforeEnd(ForwardReadRequest.LATEST - number);
  }
}
