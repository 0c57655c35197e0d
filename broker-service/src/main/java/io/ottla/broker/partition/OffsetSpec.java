package io.ottla.broker.partition;

import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;

/** Where in a partition to begin to read. */
public sealed interface OffsetSpec {
  record At(long offset) implements OffsetSpec {
    @Override
    public String toString() {
      return Long.toString(offset);
    }
  }

  /** At the first readable offset. */
  record Earliest() implements OffsetSpec {}

  /** So many offsets before the high watermark, but not before the first readable one. */
  record BeforeEnd(long count) implements OffsetSpec {}

  /**
   * At the first record that is not earlier; at the high watermark if there is none.
   *
   * @param timestamp milliseconds since 1970, from 0 to {@link ForwardReadRequest#MAX_TIMESTAMP}
   */
  record AtTime(long timestamp) implements OffsetSpec {}

  static OffsetSpec earliest() {
    return new Earliest();
  }

  /** The high watermark. */
  static OffsetSpec latest() {
    return new BeforeEnd(0);
  }

  /** The number that stands for this in messages between brokers. */
  default long wire() {
    return switch (this) {
      case At at -> at.offset();
      case Earliest _ -> ForwardReadRequest.EARLIEST;
      case BeforeEnd end -> ForwardReadRequest.LATEST - end.count();
      case AtTime time -> ForwardReadRequest.AT_TIMESTAMP + time.timestamp();
    };
  }

  /** What a number in a message between brokers stands for. */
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
