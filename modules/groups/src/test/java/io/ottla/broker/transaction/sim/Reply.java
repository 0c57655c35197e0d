package io.ottla.broker.transaction.sim;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A response, which is either a value or an error. */
record Reply<A>(@Nullable A result, @Nullable ErrorCode error) {

  static <A> Reply<A> of(A value) {
    return new Reply<>(value, null);
  }

  static <A> Reply<A> failed(ErrorCode error) {
    return new Reply<>(null, error);
  }

  boolean isOk() {
    return error == null;
  }

  /** Returns whether the request has certainly had no effect. */
  boolean isRejection() {
    return error != null && error.outcome() == Outcome.REFUSED;
  }

  boolean isRetriable() {
    return error != null && error.retriable();
  }

  A value() {
    return Objects.requireNonNull(result);
  }

  /** Returns the rejection of a request that has had no effect, because this reply is its failed verification. */
  <B> Reply<B> asRejection() {
    return failed(isRejection() ? Objects.requireNonNull(error) : ErrorCode.LEADER_NOT_AVAILABLE);
  }

  @Override
  public String toString() {
    return String.valueOf(error == null ? result : error);
  }
}
