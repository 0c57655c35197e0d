package io.ottla.common.wire.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorImage;
import java.util.List;
import java.util.stream.Stream;

/** The checks of a {@link MirrorRequest} that both the broker and the controller make. */
public final class MirrorChecks {
  private static final int MAX_PATTERN_LENGTH = 255;

  private MirrorChecks() {
  }

  /** Throws MIRROR_NOT_FOUND if the mirror does not exist. */
  public static Mirror existing(MirrorImage image, String name) {
    Mirror mirror = image.all().get(name);
    if (mirror == null) {
      throw ErrorCode.MIRROR_NOT_FOUND
          .exception(TopicName.problem(name).isEmpty() ? "Mirror " + name + " not found." : "Mirror not found.");
    }
    return mirror;
  }

  /** Throws INCOMPLETE_REQUEST if the name or a pattern is invalid. */
  public static void validate(Mirror mirror) {
    require(TopicName.problem(mirror.name()).isEmpty(), "A mirror's name must have 1 to " + TopicName.MAX_LENGTH
        + " letters, digits, '.', '_' or '-'.");
    List<String> all = Stream.of(mirror.topics(), mirror.excludeTopics(), mirror.groups(), mirror.excludeGroups())
        .flatMap(List::stream).toList();
    require(all.size() <= Mirror.MAX_PATTERNS,
        "A mirror can have at most " + Mirror.MAX_PATTERNS + " patterns, but the request has " + all.size() + ".");
    for (String pattern : all) {
      require(pattern.length() <= MAX_PATTERN_LENGTH,
          "A pattern can have at most " + MAX_PATTERN_LENGTH + " characters.");
      require(literalOf(pattern).indexOf('*') < 0, "The pattern '" + pattern + "' may have a '*' only at its end.");
    }
    Stream.concat(mirror.topics().stream(), mirror.excludeTopics().stream()).forEach(pattern -> {
      require(TopicName.problem(Mirror.isPrefix(pattern) ? literalOf(pattern) + "x" : pattern).isEmpty(),
          "The pattern '" + pattern
              + "' matches no valid topic name. A pattern is a name, or a prefix that is followed by '*'.");
      require(!pattern.equals(".*"), "Patterns are not regular expressions. Use '*' to match all topics.");
    });
    mirror.topics().forEach(pattern -> require(!Mirror.isInternal(pattern),
        "Topic " + pattern + " is internal, so it cannot be mirrored. Remove it from 'topics'."));
  }

  private static String literalOf(String pattern) {
    return Mirror.isPrefix(pattern) ? pattern.substring(0, pattern.length() - 1) : pattern;
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception(message);
    }
  }
}
