package io.ottla.cli.mirrors;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Prints the descriptions of mirrors as text. */
final class MirrorReport {
  private final Console console;

  MirrorReport(Console console) {
    this.console = console;
  }

  /** Returns a server's value without control characters, or a dash if the value is null or missing. */
  static String text(JsonNode value) {
    return QueueAddress.printable(value.isNull() || value.isMissingNode() ? "-" : value.asString());
  }

  static List<JsonNode> topicsOf(JsonNode mirror) {
    return mirror.path("mirror_topics").valueStream().toList();
  }

  static List<JsonNode> inState(List<JsonNode> topics, String state) {
    return topics.stream().filter(topic -> Mirrors.hasState(topic, state)).toList();
  }

  /** Returns the selected topics that have no copy, with the reasons. A cluster of 0.4.0 reports only conflicts. */
  static Map<String, String> uncopiedTopics(JsonNode mirror) {
    Map<String, String> uncopied = new TreeMap<>();
    inState(topicsOf(mirror), Mirrors.CONFLICT).stream().map(topic -> text(topic.path("topic")))
        .forEach(topic -> uncopied
            .put(topic, "Topic " + topic + " is not copied. This cluster already has a topic of that name."));
    mirror.path("uncopied").valueStream().filter(entry -> entry.path("kind").asString().equals("topic"))
        .forEach(entry -> uncopied.put(text(entry.path("name")), text(entry.path("message"))));
    return uncopied;
  }

  /** Returns the sum of the topics' lags, or nothing if one of them is unknown. */
  static OptionalLong lag(List<JsonNode> topics) {
    return topics.stream().allMatch(topic -> topic.path("lag").isNumber())
        ? OptionalLong.of(topics.stream().mapToLong(topic -> Math.max(0, topic.path("lag").asLong())).sum())
        : OptionalLong.empty();
  }

  void list(JsonNode mirrors) {
    Table table = new Table("MIRROR", "SOURCE", "STATE", "MIRRORING", "FAILED", "CONFLICT", "PROMOTED", "LAG");
    for (JsonNode mirror : mirrors) {
      List<JsonNode> topics = topicsOf(mirror);
      List<JsonNode> mirroring = inState(topics, Mirrors.MIRRORING);
      OptionalLong lag = lag(mirroring);
      table.row(text(mirror.path("name")), text(mirror.path("source")), text(mirror.path("state")), mirroring.size(),
          inState(topics, Mirrors.FAILED).size(), inState(topics, Mirrors.CONFLICT).size(),
          inState(topics, Mirrors.PROMOTED).size(),
          lag.isPresent() && !mirroring.isEmpty() ? Long.toString(lag.getAsLong()) : "-");
    }
    table.printTo(console);
    mirrors.forEach(mirror -> error("mirror " + text(mirror.path("name")), mirror));
  }

  void mirror(JsonNode mirror) {
    heading(mirror);
    console.print("topics: " + patterns(mirror, "topics"));
    console.print("groups: " + patterns(mirror, "groups"));
    topics(topicsOf(mirror));
    Set<String> shown = topicsOf(mirror).stream().map(topic -> "topic:" + text(topic.path("topic")))
        .collect(Collectors.toSet());
    mirror.path("uncopied").valueStream().filter(entry -> !shown.contains(SwitchReport.id(entry)))
        .forEach(entry -> console.print("warning: " + text(entry.path("message"))));
    mirror.path("skipped_groups").forEach(skipped -> console.print("warning: the offsets of group "
        + text(skipped.path("group")) + " are not copied: " + text(skipped.path("reason"))));
  }

  private void heading(JsonNode mirror) {
    String title = "mirror " + text(mirror.path("name"));
    console.print(title + " is " + text(mirror.path("state")));
    console.print("source: " + text(mirror.path("source")) + " (cluster " + text(mirror.path("source_cluster_id"))
        + ")");
    error(title, mirror);
  }

  private static String patterns(JsonNode mirror, String field) {
    JsonNode excluded = mirror.path("exclude_" + field);
    return mirror.path(field).isEmpty() ? "none"
        : joined(mirror.path(field)) + (excluded.isEmpty() ? "" : " (except " + joined(excluded) + ")");
  }

  private static String joined(JsonNode patterns) {
    return patterns.valueStream().map(MirrorReport::text).collect(Collectors.joining(", "));
  }

  void topics(List<JsonNode> topics) {
    if (topics.isEmpty()) {
      return;
    }
    Table table = new Table("TOPIC", "STATE", "LAG", "BEHIND", "STRANDED", "REASON");
    topics.forEach(topic -> table.row(text(topic.path("topic")), text(topic.path("state")), text(topic.path("lag")),
        duration(topic.path("lag_ms")), text(topic.path("stranded_offsets")), text(topic.path("reason"))));
    console.print("");
    table.printTo(console);
    topics.forEach(this::warnings);
  }

  private void warnings(JsonNode topic) {
    String prefix = "warning: topic " + text(topic.path("topic")) + ": ";
    if (Mirrors.hasState(topic, Mirrors.CONFLICT)) {
      console.print(prefix + "it is not copied, because this cluster already has a topic of that name");
    }
    if (topic.path("may_lack_tombstones").asBoolean()) {
      console.print(prefix + "the mirror may have missed tombstones, so the topic may keep keys that the source has "
          + "deleted");
    }
    long stranded = topic.path("stranded_offsets").asLong();
    if (stranded > 0) {
      console.print(prefix + "the source has " + console.count(stranded, "offset") + " that the mirror did not copy "
          + "before the switch");
    }
    topic.path("warnings").forEach(warning -> console.print(prefix + text(warning)));
  }

  void partitions(JsonNode mirror, JsonNode topic) {
    heading(mirror);
    topics(List.of(topic));
    Table table = new Table("PARTITION", "END", "SOURCE END", "LAG", "PROMOTED AT");
    JsonNode partitions = topic.path("partitions");
    partitions.forEach(one -> table.row(text(one.path("partition")), text(one.path("end_offset")),
        text(one.path("source_end_offset")), text(one.path("lag")), text(one.path("promoted_offset"))));
    console.print("");
    table.printTo(console);
    topic.path("open_transactions").forEach(open -> console.print("partition " + text(open.path("partition"))
        + ": a transaction is open in the source at offset " + text(open.path("offset"))));
    partitions.forEach(one -> error("partition " + text(one.path("partition")), one));
  }

  private void error(String subject, JsonNode described) {
    if (described.hasNonNull("error")) {
      console.print("error: " + subject + ": " + text(described.path("error")));
    }
  }

  private static String duration(JsonNode millis) {
    return millis.isNumber() ? Durations.format(Math.max(0, millis.asLong()) / 1_000 * 1_000) : "-";
  }
}
