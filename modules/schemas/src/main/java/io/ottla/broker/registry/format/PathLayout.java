package io.ottla.broker.registry.format;

import org.jspecify.annotations.Nullable;

/**
 * The message paths of a schema, in a form that serves only for comparisons.
 *
 * @param paths the paths of the canonical text
 * @param compiledPaths the paths that protoc gives to the parser's input
 * @param declaredPaths the paths of the input if the cluster does not apply {@link PathRule#AS_DESCRIPTOR}
 * @param ambiguous whether clients disagree about the input, because a generated type precedes a declared message
 * @param compiledText the canonical text under {@link PathRule#COMPILED}, or null if it does not differ
 */
public record PathLayout(String paths, String compiledPaths, String declaredPaths, boolean ambiguous,
    @Nullable String compiledText) {
  /** The layout of a schema that is not a Protobuf schema. */
  public static final PathLayout NONE = new PathLayout("", "", "", false, null);

  /**
   * Returns whether the sender may use the id of an otherwise equal schema. An ambiguous id also stays with the senders
   * that got it under {@link PathRule#COMPILED}, because another id would change the bytes of their keys.
   */
  public boolean fits(PathLayout stored) {
    return paths.equals(stored.paths) || (stored.ambiguous && compiledPaths.equals(stored.paths));
  }

  /** Returns whether the input may be an ambiguous stored text that a client has printed with its fields first. */
  public boolean mayReprint(PathLayout stored) {
    return stored.ambiguous && ambiguous && !declaredPaths.equals(compiledPaths);
  }

  /** Returns whether the input is a source file whose generated code has other paths than a stored schema. */
  public boolean compilesDifferently(PathLayout stored) {
    return ambiguous && !compiledPaths.equals(stored.paths);
  }

  public long characters() {
    return (long) paths.length() + compiledPaths.length() + declaredPaths.length()
        + (compiledText == null ? 0 : compiledText.length());
  }
}
