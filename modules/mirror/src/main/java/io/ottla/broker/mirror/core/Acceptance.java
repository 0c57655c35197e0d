package io.ottla.broker.mirror.core;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.mirror.Mirror;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The obstacles that the operator accepts.
 *
 * @param patterns each is KIND:NAME, where a trailing {@code *} in the name matches any suffix
 */
public record Acceptance(List<String> patterns) {
  public static final Acceptance NONE = new Acceptance(List.of());
  private static final int MAX_LENGTH = 512;
  private static final List<String> KINDS = Arrays.stream(Obstacle.Kind.values())
      .filter(kind -> kind.effect() == Obstacle.Effect.BLOCKS_UNTIL_ACCEPTED).map(Obstacle.Kind::label).toList();

  /** Throws INCOMPLETE_REQUEST if a pattern can match no acceptable obstacle. */
  public static Acceptance parse(List<String> patterns) {
    if (patterns.size() > Mirror.MAX_PATTERNS || patterns.stream().anyMatch(one -> one.length() > MAX_LENGTH)) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'accept' can have at most " + Mirror.MAX_PATTERNS
          + " entries of at most " + MAX_LENGTH + " characters. A trailing '*' matches any suffix of a name.");
    }
    for (String pattern : patterns) {
      if (KINDS.stream().noneMatch(kind -> pattern.startsWith(kind + ":"))) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("Cannot accept '" + pattern
            + "'. Specify KIND:NAME with one of the kinds " + String.join(", ", KINDS) + ".");
      }
    }
    return new Acceptance(patterns);
  }

  /** Returns an acceptance that also covers every obstacle of a kind. */
  public Acceptance withAll(Obstacle.Kind kind) {
    return new Acceptance(Stream.concat(patterns.stream(), Stream.of(kind.label() + ":*")).toList());
  }

  public boolean blocks(Obstacle obstacle) {
    return switch (obstacle.kind().effect()) {
      case BLOCKS -> true;
      case BLOCKS_UNTIL_ACCEPTED -> !Mirror.matches(patterns, obstacle.id());
      case LISTED -> false;
    };
  }
}
