package io.ottla.cli.client;

import java.util.List;

/** The parts of a topic's records that must have a registered schema. */
public record TypedParts(boolean key, boolean value) {
  /** Reads the header of a topic's description, which a user gets even without access to the topic's settings. */
  public static TypedParts of(Reply description) {
    List<String> parts = List.of(description.headers().firstValue("Typed-Parts").orElse("").split(" *, *"));
    return new TypedParts(parts.contains("key"), parts.contains("value"));
  }

  public boolean any() {
    return key || value;
  }
}
