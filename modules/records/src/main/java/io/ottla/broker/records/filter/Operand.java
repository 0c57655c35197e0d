package io.ottla.broker.records.filter;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** The form in which a filter tests a record's key or value. */
public final class Operand {
  public static final Operand STORED = new Operand(null, null);
  /** The key or value has not been decoded yet, or cannot be decoded. */
  public static final Operand UNKNOWN = new Operand(null, null);
  /** The key or value has an encoding that keeps its text, so only a search for text or a test for null is reliable. */
  public static final Operand ENCODED = new Operand(null, null);
  /** The key or value has an encoding that also hides its text, so only a test for null is reliable. */
  public static final Operand OPAQUE = new Operand(null, null);

  private final @Nullable Bytes json;
  private final @Nullable BitSet namedBranches;

  private Operand(@Nullable Bytes json, @Nullable BitSet namedBranches) {
    this.json = json;
    this.namedBranches = namedBranches;
  }

  /** Returns the operand for decoded JSON in which the objects at these indexes only name the branch of a union. */
  public static Operand of(byte[] json, @Nullable BitSet namedBranches) {
    return new Operand(Bytes.of(json), namedBranches);
  }

  /** @param size the size of the stored bytes, or -1 for a null key or value, which needs no decoding */
  Truth test(Condition condition, byte[] stored, int at, int size) {
    if (json != null) {
      return Truth.of(condition.testDecoded(json, namedBranches));
    }
    if (size < 0) {
      return Truth.of(condition.test(null));
    }
    boolean reliable = equals(STORED) || (equals(ENCODED) && condition.isTextSearch())
        || (!equals(UNKNOWN) && condition.isNullTest());
    return reliable ? Truth.of(condition.test(new Bytes(stored, at, at + size))) : Truth.UNKNOWN;
  }
}
