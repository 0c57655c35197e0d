package io.ottla.cli.client;

import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Shell;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A client for the consumer group operations of the REST API. */
public final class Groups {
  private static final int NOT_FOUND_CODE = 40_405;
  private static final int UNKNOWN_TOPIC_CODE = 40_403;
  private final ClusterClient client;

  public Groups(ClusterClient client) {
    this.client = client;
  }

  /** Returns all consumer groups, sorted by name. */
  public JsonNode list() {
    return client.get(client.cluster() + "/consumer-groups").path("data");
  }

  /** Returns the group, or empty if it does not exist. */
  public Optional<JsonNode> find(String group) {
    return found(client.read(path(group), ClusterClient.JSON));
  }

  /** Returns the group's members, or empty if the group does not exist. */
  public Optional<JsonNode> members(String group) {
    return found(client.read(path(group) + "/consumers", ClusterClient.JSON)).map(list -> list.path("data"));
  }

  /**
   * Returns the group's offset and lag in each partition that has an assigned member or a committed offset, or empty if
   * the group does not exist.
   */
  public Optional<JsonNode> lags(String group) {
    return found(client.read(path(group) + "/lags", ClusterClient.JSON)).map(list -> list.path("data"));
  }

  private static Optional<JsonNode> found(Reply reply) {
    return reply.status() == 404 ? Optional.empty() : Optional.of(ClusterClient.checked(reply).json());
  }

  public Map<Partition, Long> offsets(String group) {
    Map<Partition, Long> offsets = new LinkedHashMap<>();
    client.get(offsetsPath(group)).path("offsets").forEach(one -> offsets
        .put(new Partition(one.path("topic").asString(), one.path("partition").asInt()), one.path("offset").asLong()));
    return offsets;
  }

  /**
   * Returns the topics in which the group has a start position: the offset at which it started to consume a partition
   * that has no commit yet. The list is empty if the group does not exist.
   */
  public List<String> startedTopics(String group) {
    return found(client.read(path(group) + "/offsets", ClusterClient.JSON)).stream()
        .flatMap(reply -> reply.path("offsets").valueStream()).filter(one -> one.path("is_start").asBoolean())
        .map(one -> one.path("topic_name").asString()).distinct().toList();
  }

  /** Overwrites the group's committed offsets. Fails while the group has active members. */
  public void reset(String group, Map<Partition, Long> offsets) {
    ObjectNode body = Json.object();
    ArrayNode entries = body.putArray("offsets");
    offsets.forEach((partition, offset) -> entries.addObject().put("topic", partition.topic())
        .put("partition", partition.number()).put("offset", offset));
    checked(client.write("PUT", offsetsPath(group), body), group);
  }

  /** Deletes the group and its offsets. Fails while the group has active members. */
  public void delete(String group) {
    checked(client.write("DELETE", path(group), ""), group);
  }

  /** Deletes the group's offsets in one topic. Fails while a member reads that topic. */
  public void deleteOffsets(String group, String topic) {
    Reply reply = client.write("DELETE", path(group) + "/offsets/" + ClusterClient.segment(topic), "");
    if (reply.status() == 404 && reply.errorCode() == UNKNOWN_TOPIC_CODE) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "topic " + topic + " does not exist",
          "the offsets of a deleted topic are removed automatically");
    }
    if (reply.status() == 404 && reply.errorCode() == NOT_FOUND_CODE) {
      throw notFound(group);
    }
    ClusterClient.checked(reply);
  }

  private static void checked(Reply reply, String group) {
    if (reply.status() == 409) {
      throw new CommandFailure(ExitCode.CONFLICT, "group " + group + " has active members; nothing was changed",
          "stop the members first; `ottla groups describe " + Shell.quoted(group) + "` lists them");
    }
    if (reply.status() == 404 && reply.errorCode() == NOT_FOUND_CODE) {
      throw notFound(group);
    }
    ClusterClient.checked(reply);
  }

  public static CommandFailure notFound(String group) {
    return new CommandFailure(ExitCode.NOT_FOUND, "group " + group + " does not exist",
        "`ottla groups list` shows the existing groups");
  }

  private String path(String group) {
    return client.cluster() + "/consumer-groups/" + ClusterClient.segment(group);
  }

  private static String offsetsPath(String group) {
    return "/consumers/" + ClusterClient.segment(group) + "/offsets";
  }
}
