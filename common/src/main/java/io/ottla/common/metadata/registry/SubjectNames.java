package io.ottla.common.metadata.registry;

import java.util.Optional;

/** The rules for the names of subjects. */
public final class SubjectNames {
  /** Allows the longest topic name followed by the full name of a record. */
  public static final int MAX_LENGTH = 1_024;

  private SubjectNames() {
  }

  /** Returns why a subject cannot have this name, or empty if the name is valid. */
  public static Optional<String> problem(String name) {
    if (name.isEmpty() || name.length() > MAX_LENGTH) {
      return Optional.of("A subject's name must have 1 to " + MAX_LENGTH + " characters.");
    }
    if (name.codePoints().anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
      return Optional.of("A subject's name must be valid Unicode without control characters.");
    }
    if (name.startsWith(":.") || name.startsWith(":*:")) {
      return Optional.of("Subject " + name + " names a context, and contexts are not supported.");
    }
    return Optional.empty();
  }
}
