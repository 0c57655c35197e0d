package io.ottla.broker.records.filter;

/** A value of SQL's three-valued logic. */
public enum Truth {
  TRUE,
  FALSE,
  /** The result depends on a key or value that is {@link Operand#UNKNOWN}. */
  UNKNOWN;

  static Truth of(boolean holds) {
    return holds ? TRUE : FALSE;
  }

  Truth negated() {
    return this == UNKNOWN ? UNKNOWN : of(this == FALSE);
  }
}
