package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Groups;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The consumer groups in a backup's {@code cluster.json}. For each group, {@code offsets} holds the committed offsets,
 * and {@code starts} holds the offsets at which the group started to consume partitions that have no commit yet. Older
 * backups have no {@code starts}.
 */
final class StoredGroups {
  private static final String COMMITS = "offsets";
  private static final String STARTS = "starts";

  private final Map<String, List<Position>> positions = new LinkedHashMap<>();

  /** @param newest the group's last known offset, which is above {@code offset} for {@link CoveredPositions} */
  private record Position(Partition partition, long offset, String metadata, boolean start, long newest) {
    Position(Partition partition, long offset, String metadata, boolean start) {
      this(partition, offset, metadata, start, offset);
    }

    /** A rewind ends at the log start. Below it, {@code auto.offset.reset=latest} would skip all restored records. */
    long offsetIn(RestoredTopic topic) {
      return Math.max(offset, Math.min(newest, topic.start(partition.number())));
    }

    String title(String group) {
      return "group " + QueueAddress.printable(group) + " in " + partition.topic() + "-" + partition.number();
    }
  }

  StoredGroups(JsonNode groups) {
    for (JsonNode group : groups) {
      List<Position> found = new ArrayList<>();
      for (String field : List.of(COMMITS, STARTS)) {
        for (JsonNode one : group.path(field)) {
          found.add(new Position(new Partition(one.path("topic").asString(), one.path("partition").asInt()),
              one.path("offset").asLong(), one.path("metadata").asString(), field.equals(STARTS),
              one.path("newest_offset").asLong(one.path("offset").asLong())));
        }
      }
      positions.put(group.path("group").asString(), found);
    }
  }

  /** Reads all consumer groups of a cluster and returns them in the format of {@code cluster.json}. */
  static JsonNode read(ClusterClient client) {
    ArrayNode all = Json.array();
    for (JsonNode listed : new Groups(client).list()) {
      String name = listed.path("consumer_group_id").asString();
      add(all, name, positions(client, name));
    }
    return all;
  }

  /** Converts the groups of a {@link BackupPoint} to the format of {@code cluster.json}. */
  static JsonNode of(JsonNode groups) {
    ArrayNode all = Json.array();
    groups.forEach(group -> add(all, group.path("group").asString(), positions(group)));
    return all;
  }

  private static void add(ArrayNode all, String name, List<Position> positions) {
    ObjectNode group = all.addObject().put("group", name);
    group.putArray(COMMITS);
    for (Position position : positions) {
      ObjectNode one = group.withArrayProperty(position.start() ? STARTS : COMMITS).addObject()
          .put("topic", position.partition().topic()).put("partition", position.partition().number())
          .put("offset", position.offset());
      if (!position.metadata().isEmpty()) {
        one.put("metadata", position.metadata());
      }
    }
  }

  private static List<Position> positions(ClusterClient client, String group) {
    Reply reply = client.read(path(client, group), ClusterClient.JSON);
    if (reply.status() == 404) { // The group was deleted after it was listed.
      return List.of();
    }
    return positions(ClusterClient.checked(reply).json());
  }

  private static List<Position> positions(JsonNode group) {
    return group.path("offsets").valueStream()
        .map(one -> new Position(new Partition(one.path("topic_name").asString(), one.path("partition_id").asInt()),
            one.path("offset").asLong(), one.path("commit_metadata").asString(""), one.path("is_start").asBoolean()))
        .toList();
  }

  /** Returns the offsets of all groups in a topic, by partition. */
  Map<Integer, Set<Long>> offsets(String topic) {
    Map<Integer, Set<Long>> found = new HashMap<>();
    positions.values().stream().flatMap(List::stream).filter(position -> position.partition().topic().equals(topic))
        .forEach(position -> found.computeIfAbsent(position.partition().number(), _ -> new HashSet<>())
            .add(position.offset()));
    return found;
  }

  /** Omits each offset in the given topics that the cluster has, so that a repeated restore rewinds no consumer. */
  void omitExisting(ClusterClient client, Set<String> topics, Consumer<String> notices) {
    for (JsonNode listed : new Groups(client).list()) {
      String group = listed.path("consumer_group_id").asString();
      List<Position> stored = positions.get(group);
      for (Position existing : stored == null ? List.<Position>of() : positions(client, group)) {
        if (topics.contains(existing.partition().topic())
            && Objects.requireNonNull(stored).removeIf(one -> one.partition().equals(existing.partition()))) {
          notices.accept(existing.title(group) + " already has offset " + existing.offset() + ", which is kept");
        }
      }
    }
  }

  /** Reports each offset that is beyond the end of its restored partition, and as a loss each incomplete rewind. */
  void reportLowered(Map<String, ? extends RestoredTopic> restored, Consumer<String> notices, Consumer<String> losses) {
    positions.forEach((group, stored) -> stored.forEach(position -> {
      RestoredTopic topic = restored.get(position.partition().topic());
      if (topic != null && position.partition().number() < topic.partitionCount()) {
        topic.reportIfLowered(position.title(group), position.partition().number(), position.offset(), notices);
        CoveredPositions.reportDeleted(position.title(group), position.offset(), position.offsetIn(topic), losses);
      }
    }));
  }

  /**
   * Translates each group's offsets to the restored topics, and stores them. If one group fails, the other groups are
   * still restored before the failure is thrown.
   *
   * @param remedy how the user continues after a failure
   */
  void restore(ClusterClient client, Map<String, ? extends RestoredTopic> restored, String remedy) {
    Map<String, CommandFailure> failures = new LinkedHashMap<>();
    positions.forEach((group, stored) -> {
      List<Position> translated = new ArrayList<>();
      for (Position position : stored) {
        Partition partition = position.partition();
        RestoredTopic contents = restored.get(partition.topic());
        if (contents != null && partition.number() < contents.partitionCount()) {
          translated.add(new Position(partition, contents.translate(partition.number(), position.offsetIn(contents)),
              position.metadata(), position.start()));
        }
      }
      try {
        if (!translated.isEmpty()) {
          store(client, group, translated);
        }
      } catch (CommandFailure failure) {
        failures.put(group, failure);
      }
    });
    if (!failures.isEmpty()) {
      CommandFailure first = failures.values().iterator().next();
      throw new CommandFailure(first.exitCode(),
          "the topics are restored, but the offsets of the groups " + String.join(", ", failures.keySet())
              + " are not: " + first.text(),
          (first.exitCode() == ExitCode.CONFLICT ? "stop the consumers of these groups" : "fix the cause") + ", "
              + remedy);
    }
  }

  private static void store(ClusterClient client, String group, List<Position> positions) {
    ObjectNode body = Json.object();
    ArrayNode offsets = body.putArray("offsets");
    for (Position position : positions) {
      offsets.addObject().put("topic_name", position.partition().topic())
          .put("partition_id", position.partition().number()).put("offset", position.offset())
          .put("commit_metadata", position.metadata()).put("is_start", position.start());
    }
    ClusterClient.checked(client.write("PUT", path(client, group), body));
  }

  private static String path(ClusterClient client, String group) {
    return client.cluster() + "/consumer-groups/" + ClusterClient.segment(group) + "/offsets";
  }
}
