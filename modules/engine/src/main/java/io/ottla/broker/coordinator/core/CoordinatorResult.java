package io.ottla.broker.coordinator.core;

import io.ottla.common.error.ErrorCode;
import java.util.function.Function;

/**
 * The result of a coordinator operation. It may depend on records that are not committed yet, so the response must wait
 * until the high watermark reaches {@code offset} in the coordinator's leader epoch. If that epoch ends first, the
 * outcome is unknown if the operation appended records; otherwise the operation had no effect. When a coordinator's
 * latest result is committed, so are all its earlier results.
 *
 * @param offset the end offset of the records that the result depends on
 * @param appended whether this operation itself appended records
 */
public record CoordinatorResult<A>(Result<A> result, long offset, boolean appended) {
  /** Returns this result with its return value transformed. */
  public <B> CoordinatorResult<B> map(Function<A, B> transform) {
    Result<B> next = switch (result) {
      case Accepted<A>(A value) -> new Accepted<>(transform.apply(value));
      case Rejected<A>(ErrorCode error, String message) -> new Rejected<>(error, message);
    };
    return new CoordinatorResult<>(next, offset, appended);
  }

  /** The operation's return value or its error. */
  public sealed interface Result<A> {}

  public record Accepted<A>(A value) implements Result<A> {}

  /** The operation was rejected and had no effect. */
  public record Rejected<A>(ErrorCode error, String message) implements Result<A> {}
}
