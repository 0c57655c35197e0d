package io.ottla.broker.group;

import io.ottla.common.error.ErrorCode;

/**
 * An answer that must wait: it may rest on records that could still be lost. It is to be given when the high watermark
 * has reached {@code offset} in the leader epoch of the coordinator that made it. If that epoch ends first, the effect
 * is unknown when something was appended, and there was none otherwise. The last answer of a coordinator covers all
 * before it.
 *
 * @param offset end of all that the answer rests on
 * @param appended whether the call itself changed anything
 */
public record Answer<A>(Result<A> result, long offset, boolean appended) {
  /** What the call gives back. */
  public sealed interface Result<A> {}

  /** The call was carried out. */
  public record Accepted<A>(A value) implements Result<A> {}

  /**
   * The call had no effect.
   *
   * @param error why, for programs
   * @param message why, for people
   */
  public record Refused<A>(ErrorCode error, String message) implements Result<A> {}
}
