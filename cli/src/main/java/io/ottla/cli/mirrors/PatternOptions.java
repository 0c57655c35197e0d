package io.ottla.cli.mirrors;

import io.ottla.cli.command.ArgumentText;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The patterns that select a mirror's topics and groups. */
final class PatternOptions {
  static final List<String> FIELDS = List.of("topics", "exclude_topics", "groups", "exclude_groups");
  /** The option of each field. */
  private static final List<String> OPTIONS = List.of("topic", "exclude-topic", "group", "exclude-group");

  @Option(names = "--topic", paramLabel = "PATTERN", description = "Copy the matching topics; repeatable.")
  private List<String> topics = new ArrayList<>();
  @Option(names = "--exclude-topic", paramLabel = "PATTERN",
      description = "Do not copy the matching topics; repeatable.")
  private List<String> excludedTopics = new ArrayList<>();
  @Option(names = "--group", paramLabel = "PATTERN",
      description = "Copy the offsets of the matching groups; repeatable.")
  private List<String> groups = new ArrayList<>();
  @Option(names = "--exclude-group", paramLabel = "PATTERN",
      description = "Do not copy the offsets of the matching groups; repeatable.")
  private List<String> excludedGroups = new ArrayList<>();

  /** Returns the fields of the options that the command line has. */
  ObjectNode given() {
    ObjectNode given = Json.object();
    List<List<String>> lists = List.of(topics, excludedTopics, groups, excludedGroups);
    for (int i = 0; i < lists.size(); i++) {
      for (String pattern : lists.get(i)) {
        given.withArrayProperty(FIELDS.get(i)).add(ArgumentText.requireDecoded(pattern));
      }
    }
    return given;
  }

  /** Returns the {@link #given} fields, and an empty list for each option that {@code --clear} names. */
  ObjectNode changes(List<String> cleared) {
    ObjectNode changes = given();
    for (String option : cleared) {
      if (!OPTIONS.contains(option)) {
        throw new IllegalArgumentException("--clear must be one of " + String.join(", ", OPTIONS) + ", not " + option);
      }
      if (!changes.withArrayProperty(FIELDS.get(OPTIONS.indexOf(option))).isEmpty()) {
        throw new IllegalArgumentException("--clear " + option + " cannot be combined with --" + option);
      }
    }
    return changes;
  }

  /** Returns whether a mirror copies a topic of this name, if its source has one. */
  static boolean selects(JsonNode mirror, String topic) {
    return matches(patterns(mirror, "topics").filter(one -> !topic.startsWith("__") || one.startsWith("__")), topic)
        && !matches(patterns(mirror, "exclude_topics"), topic);
  }

  private static Stream<String> patterns(JsonNode mirror, String field) {
    return mirror.path(field).valueStream().map(JsonNode::asString);
  }

  private static boolean matches(Stream<String> patterns, String name) {
    return patterns.anyMatch(pattern -> pattern.endsWith("*")
        ? name.startsWith(pattern.substring(0, pattern.length() - 1)) : name.equals(pattern));
  }
}
