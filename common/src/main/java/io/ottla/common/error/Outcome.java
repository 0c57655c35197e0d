package io.ottla.common.error;

/** Whether a failed request took effect. Each error code has exactly one outcome. */
public enum Outcome {
  /** Certainly no effect. */
  REFUSED,
  /** The effect is unknown: it may or may not happen, now or later. */
  UNKNOWN,
  /** This request changed nothing, because an earlier one of the same content did. */
  DONE
}
