package io.ottla.broker.coordinator.core;

import java.util.Set;

/**
 * What one attempt of a request has achieved.
 *
 * @param <A> the type of the response
 */
public sealed interface Step<A> {
  record Done<A>(CoordinatorResult<A> result) implements Step<A> {}

  /**
   * The request is attempted again when one of the keys is woken, and at every tick from a monotonic time on.
   *
   * @param keys values that are compared with {@code equals}
   */
  record Wait<A>(Set<?> keys, long untilMs) implements Step<A> {}
}
