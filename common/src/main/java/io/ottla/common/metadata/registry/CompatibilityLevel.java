package io.ottla.common.metadata.registry;

/** The rule that a new version of a subject must satisfy. */
public enum CompatibilityLevel {
  NONE(false, false, false),
  BACKWARD(true, false, false),
  BACKWARD_TRANSITIVE(true, false, true),
  FORWARD(false, true, false),
  FORWARD_TRANSITIVE(false, true, true),
  FULL(true, true, false),
  FULL_TRANSITIVE(true, true, true);

  private final boolean backward;
  private final boolean forward;
  private final boolean transitive;

  CompatibilityLevel(boolean backward, boolean forward, boolean transitive) {
    this.backward = backward;
    this.forward = forward;
    this.transitive = transitive;
  }

  /** Returns whether the new version must be able to read data of an earlier version. */
  public boolean backward() {
    return backward;
  }

  /** Returns whether an earlier version must be able to read data of the new version. */
  public boolean forward() {
    return forward;
  }

  /** Returns whether all live versions are checked, instead of only the latest. */
  public boolean transitive() {
    return transitive;
  }
}
