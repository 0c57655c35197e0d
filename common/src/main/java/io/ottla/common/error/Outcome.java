package io.ottla.common.error;

/** Whether a failed request took effect. Each error code has exactly one outcome. */
public enum Outcome {
  /** The request definitely had no effect. */
  REFUSED,
  /** The request may have taken effect, may take effect later, or may never take effect. */
  UNKNOWN,
  /** The request changed nothing, because an identical earlier request has already taken effect. */
  DONE
}
