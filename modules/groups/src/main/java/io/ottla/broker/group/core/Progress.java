package io.ottla.broker.group.core;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import java.util.function.Function;

/** The result of an operation that may have to wait for other members of its group, or for a transaction. */
public sealed interface Progress<A> {
  /** Returns this progress with its eventual value transformed. */
  default <B> Progress<B> map(Function<A, B> transform) {
    return switch (this) {
      case Done<A>(A value) -> new Done<>(transform.apply(value));
      case Waiting<A> waiting -> new Waiting<>(now -> waiting.resume().apply(now).map(next -> next.map(transform)));
    };
  }

  record Done<A>(A value) implements Progress<A> {}

  /**
   * The operation is in purgatory. The caller must resume it on the same coordinator whenever its group has changed,
   * and may resume it at any other time.
   */
  record Waiting<A>(Function<Now, CoordinatorResult<Progress<A>>> resume) implements Progress<A> {}
}
