package io.ottla.common.metadata;

import java.util.Optional;

/** The syntax of topic names. */
public final class TopicName {
  public static final int MAX_LENGTH = 249;

  private TopicName() {
  }

  /** Returns the validation error for a topic name, or empty if the name is legal. */
  public static Optional<String> problem(String name) {
    if (name.isEmpty() || name.equals(".") || name.equals("..")) {
      return Optional.of("Topic name '" + name + "' is not allowed.");
    }
    if (name.length() > MAX_LENGTH) {
      return Optional.of("Topic name is longer than " + MAX_LENGTH + " characters.");
    }
    return name.chars().allMatch(TopicName::isLegal)
        ? Optional.empty()
        : Optional.of("Topic name may only contain letters, digits, '.', '_' and '-'.");
  }

  private static boolean isLegal(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_'
        || c == '-';
  }
}
