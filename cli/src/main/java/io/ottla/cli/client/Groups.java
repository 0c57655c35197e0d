package io.ottla.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.Maintenance.Partition;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Consumer groups over the REST API. */
public final class Groups {
  private static final int NOT_FOUND_CODE = 40_405;
  private static final int UNKNOWN_TOPIC_CODE = 40_403;
  private final ClusterClient client;

  public Groups(ClusterClient client) {
    this.client = client;
  }

  /** All groups by name. */
  public JsonNode list() {
    return client.get(client.cluster() + "/consumer-groups").path("data");
  }

  /** One group; empty when there is none of that name. */
  public Optional<JsonNode> find(String group) {
    return found(client.read(path(group), ClusterClient.JSON));
  }

  /** Its members; empty when the group is gone. */
  public Optional<JsonNode> members(String group) {
    return found(client.read(path(group) + "/consumers", ClusterClient.JSON)).map(list -> list.path("data"));
  }

  /** How far it is in each partition that has a member or a committed offset; empty when the group is gone. */
  public Optional<JsonNode> lags(String group) {
    return found(client.read(path(group) + "/lags", ClusterClient.JSON)).map(list -> list.path("data"));
  }

  private static Optional<JsonNode> found(Reply reply) {
    return reply.status() == 404 ? Optional.empty() : Optional.of(ClusterClient.checked(reply).json());
  }

  /** Where it reads on, in the partitions in which it has committed. */
  public Map<Partition, Long> offsets(String group) {
    Map<Partition, Long> offsets = new LinkedHashMap<>();
    client.get(offsetsPath(group)).path("offsets").forEach(one -> offsets
        .put(new Partition(one.path("topic").asText(), one.path("partition").asInt()), one.path("offset").asLong()));
    return offsets;
  }

  /**
   * Returns the topics in which the group has a start position; none if the group does not exist or the broker is
   * older.
   */
  public List<String> startedTopics(String group) {
    return found(client.read(path(group) + "/offsets", ClusterClient.JSON)).stream()
        .flatMap(reply -> reply.path("offsets").valueStream()).filter(one -> one.path("is_start").asBoolean())
        .map(one -> one.path("topic_name").asText()).distinct().toList();
  }

  /** Has it read on elsewhere; refused while members share its partitions. */
  public void reset(String group, Map<Partition, Long> offsets) {
    ObjectNode body = Json.object();
    ArrayNode entries = body.putArray("offsets");
    offsets.forEach((partition, offset) -> entries.addObject().put("topic", partition.topic())
        .put("partition", partition.number()).put("offset", offset));
    checked(client.write("PUT", offsetsPath(group), body), group);
  }

  /** Deletes it with its offsets; refused while members read. */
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
      throw new CommandFailure(ExitCode.CONFLICT, "group " + group + " has members that read; nothing was changed",
          "stop them first; `ottla groups describe " + group + "` shows who they are");
    }
    if (reply.status() == 404 && reply.errorCode() == NOT_FOUND_CODE) {
      throw notFound(group);
    }
    ClusterClient.checked(reply);
  }

  /** The failure of a command about a group that is not there. */
  public static CommandFailure notFound(String group) {
    return new CommandFailure(ExitCode.NOT_FOUND, "group " + group + " does not exist",
        "`ottla groups list` shows what does");
  }

  private String path(String group) {
    return client.cluster() + "/consumer-groups/" + ClusterClient.segment(group);
  }

  private static String offsetsPath(String group) {
    return "/consumers/" + ClusterClient.segment(group) + "/offsets";
  }
}
