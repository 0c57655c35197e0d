package io.ottla.broker.registry.format.avro;

import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.formats.TimestampText;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Selects the natural branch of a union for a bare scalar whose JSON kind several branches take. */
final class ScalarBranches {
  /** A dry run of the value. */
  interface Trial {
    /** Returns why the value does not fit a branch, or null if it fits. */
    @Nullable
    InvalidPayloadException failure(AvroType branch);
  }

  /** How well a branch holds a value, from best to worst. */
  private enum Fit {
    EXACT,
    ROUNDED_TO_DOUBLE,
    ROUNDED_TO_FLOAT,
    /** Many words happen to be base64, and a decimal drops leading zeros. */
    TEXT_AS_BYTES,
    /** The strict mapping stores such a text in the branch for strings. */
    TIMESTAMP_THAT_IS_NOT_ISO
  }

  private final JsonTape json;
  private final ScalarEncoder scalars;

  ScalarBranches(JsonTape json, ScalarEncoder scalars) {
    this.json = json;
    this.scalars = scalars;
  }

  /**
   * Returns the index of the first branch with the best fit.
   *
   * @param kind the JSON kind of the token, or the kind to which its string is converted
   */
  int select(AvroType union, int token, int kind, Trial trial) {
    int found = 0;
    Fit best = null;
    InvalidPayloadException firstFailure = null;
    for (int i = 0; i < union.children.length && best != Fit.EXACT; i++) {
      AvroType branch = union.children[i];
      if (!isCandidate(branch, token, kind)) {
        continue;
      }
      InvalidPayloadException failure = trial.failure(branch);
      if (failure == null) {
        Fit fit = fit(union, branch, token, kind);
        if (best == null || fit.compareTo(best) < 0) {
          best = fit;
          found = i;
        }
      } else if (firstFailure == null) {
        firstFailure = failure;
      }
    }
    if (best == null) {
      throw firstFailure != null ? firstFailure : json.mismatch(token, "one of " + union.describe());
    }
    return found;
  }

  private boolean isCandidate(AvroType branch, int token, int kind) {
    if (kind == JsonTape.STRING && branch.isFloatingPoint()) {
      return ScalarEncoder.nonFinite(json.text(token)) != null;
    }
    return (branch.jsonKinds & kind) != 0;
  }

  private Fit fit(AvroType union, AvroType branch, int token, int kind) {
    if (kind == JsonTape.NUMBER && branch.isFloatingPoint() && !scalars.isExact(branch, token)) {
      return branch.kind == Schema.Type.DOUBLE ? Fit.ROUNDED_TO_DOUBLE : Fit.ROUNDED_TO_FLOAT;
    }
    if (kind != JsonTape.STRING) {
      return Fit.EXACT;
    }
    if (branch.time != null) {
      String text = json.text(token);
      return TimestampText.toIso(text).equals(text) ? Fit.EXACT : Fit.TIMESTAMP_THAT_IS_NOT_ISO;
    }
    boolean isText = branch.decimal == null || union.indexes.containsKey("string");
    return (branch.isBinary() && isText) ? Fit.TEXT_AS_BYTES : Fit.EXACT;
  }
}
