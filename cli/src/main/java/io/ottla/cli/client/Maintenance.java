package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A client for the REST API's administrative operations on topics, partitions and brokers. */
public final class Maintenance {
  private final ClusterClient client;

  public Maintenance(ClusterClient client) {
    this.client = client;
  }

  public record Partition(String topic, int number) {
    /** Returns the partition that an element of a v3 response refers to. */
    public static Partition of(JsonNode element) {
      return new Partition(element.path("topic_name").asString(), element.path("partition_id").asInt());
    }

    /** Parses {@code topic:number}. */
    public static Partition parse(String text) {
      int colon = text.lastIndexOf(':');
      try {
        if (colon > 0) {
          return new Partition(text.substring(0, colon), Integer.parseUnsignedInt(text.substring(colon + 1)));
        }
      } catch (NumberFormatException e) {
        // Fall through to the error below, which quotes the whole text.
      }
      throw new IllegalArgumentException("invalid partition: " + text + " (expected TOPIC:NUMBER, such as orders:0)");
    }

    @Override
    public String toString() {
      return topic + ":" + number;
    }
  }

  /** A partition reassignment. If the target replicas are absent, the partition's current reassignment is cancelled. */
  public record Move(Partition partition, Optional<List<Integer>> replicas) {}

  /**
   * A set of configuration changes that are applied atomically.
   *
   * @param set the new values by setting name
   * @param reset the names of the settings to reset to their defaults
   * @param dryRun whether the changes are only validated
   */
  public record Changes(Map<String, String> set, List<String> reset, boolean dryRun) {
    private ObjectNode body() {
      ObjectNode body = Json.object();
      ArrayNode data = body.putArray("data");
      set.forEach((name, value) -> data.addObject().put("name", name).put("value", value));
      reset.forEach(name -> data.addObject().put("name", name).put("operation", "DELETE"));
      return body.put("validate_only", dryRun);
    }
  }

  // ---- topics

  /** Returns all effective settings of a topic, each with its source. */
  public JsonNode configs(String topic) {
    return checked(client.read(topicPath(topic) + "/configs", ClusterClient.JSON), topic).json().path("data");
  }

  public void alterConfigs(String topic, Changes changes) {
    Reply reply = client.write("POST", topicPath(topic) + "/configs:alter", changes.body());
    if (reply.status() == 404 && reply.errorCode() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND, reply.errorMessage(),
          "`ottla topics config " + topic + "` lists the available settings");
    }
    checked(reply, topic);
  }

  /**
   * Increases a topic's partition count to the given total.
   *
   * @param force whether to add partitions although an ordered queue has a backlog
   */
  public JsonNode grow(String topic, @Nullable Integer partitions, @Nullable Integer replicationFactor, boolean force) {
    ObjectNode body = Json.object().put("partitions_count", partitions).put("replication_factor", replicationFactor);
    Reply reply = client.write("PATCH", topicPath(topic), body.removeNulls());
    if (force && reply.status() == 409) { // a broker of release 0.4.0 does not know the field, and does not need it
      reply = client.write("PATCH", topicPath(topic), body.put("force", true));
    }
    return checked(reply, topic).json();
  }

  // ---- partitions

  /** Returns the reassignments in progress for one topic, or for all topics if none is given. */
  public JsonNode reassignments(Optional<String> topic) {
    String path = topic.map(this::topicPath).orElseGet(() -> client.cluster() + "/topics/-");
    Reply reply = client.read(path + "/partitions/-/reassignment", ClusterClient.JSON);
    return topic.map(name -> checked(reply, name)).orElseGet(() -> ClusterClient.checked(reply)).json().path("data");
  }

  /** Starts or cancels reassignments. The response lists the successes and the failures. */
  public JsonNode reassign(List<Move> moves) {
    ObjectNode body = Json.object();
    ArrayNode list = body.putArray("reassignments");
    for (Move move : moves) {
      ObjectNode one = list.addObject().put("topic_name", move.partition().topic()).put("partition_id",
          move.partition().number());
      if (move.replicas().isPresent()) {
        move.replicas().get().forEach(one.putArray("replicas")::add);
      } else {
        one.putNull("replicas");
      }
    }
    return ClusterClient.checked(client.write("POST", client.cluster() + "/topics/-/partitions/-/reassignment", body))
        .json();
  }

  /** Triggers preferred or unclean leader elections. The response lists the elected leaders and the failures. */
  public JsonNode elect(Optional<String> topic, Optional<Integer> partition, boolean unclean, boolean force) {
    String path = topic.map(this::topicPath).orElseGet(() -> client.cluster() + "/topics/-") + "/partitions/"
        + partition.map(String::valueOf).orElse("-") + "/leader:elect";
    ObjectNode body = Json.object().put("election_type", unclean ? "UNCLEAN" : "PREFERRED");
    Reply reply = client.write("POST", path, force ? body.put("force", true) : body);
    return topic.map(name -> checked(reply, name)).orElseGet(() -> ClusterClient.checked(reply)).json();
  }

  /** Compares the logs of a topic's partitions without a leader. The reply may have any status. */
  public Reply leaderCandidates(String topic) {
    return client.read(topicPath(topic) + "/partitions/-/leader:candidates", ClusterClient.JSON);
  }

  /** Deletes a partition's records before an offset, and returns the new log start offset. */
  public long deleteRecords(Partition partition, @Nullable String topicId, long beforeOffset) {
    String path = topicPath(partition.topic()) + "/partitions/" + partition.number() + "/records:delete";
    Reply reply =
        client.write("POST", path + Topics.idQuery(topicId), Json.object().put("before_offset", beforeOffset));
    new Topics(client).rejectIfRecreated(reply, partition.topic(), topicId);
    return checked(reply, partition.topic()).json().path("log_start_offset").asLong();
  }

  // ---- brokers

  /** Returns the effective settings, with their sources, of one broker or, if none is given, of the cluster. */
  public JsonNode brokerConfigs(Optional<Integer> broker) {
    String path = broker.map(id -> brokerPath(id) + "/configs").orElseGet(() -> client.cluster() + "/broker-configs");
    return checkedBroker(client.read(path, ClusterClient.JSON)).json().path("data");
  }

  public void alterClusterConfigs(Changes changes) {
    Reply reply = client.write("POST", client.cluster() + "/broker-configs:alter", changes.body());
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND, reply.errorMessage(),
          "`ottla configs` lists the available settings");
    }
    ClusterClient.checked(reply);
  }

  public JsonNode brokers() {
    return client.get(client.cluster() + "/brokers/-/status").path("data");
  }

  /** Returns the warnings for an entry of {@link #brokers}. */
  public static List<String> warnings(JsonNode broker) {
    return warnings(broker.path("broker_id").asInt(), broker.path("degraded_reason"), broker.path("full_log_dirs"));
  }

  /** Returns a sentence if the broker is degraded, and one for each of its full log directories. */
  public static List<String> warnings(int broker, JsonNode degradedReason, JsonNode fullLogDirs) {
    return Stream.concat(
        Stream.ofNullable(degradedReason.stringValue(null))
            .map(reason -> "broker " + broker + " is degraded: " + reason),
        fullLogDirs.valueStream().map(path -> "broker " + broker + " has a full log directory: " + path.asString()))
        .toList();
  }

  /** Returns the impact of restarting a broker now, or empty if the broker does not exist. */
  public Optional<JsonNode> restartCheck(int broker) {
    Reply reply = client.read(brokerPath(broker) + "/restart-check", ClusterClient.JSON);
    return reply.status() == 404 ? Optional.empty() : Optional.of(ClusterClient.checked(reply).json());
  }

  public JsonNode decommission(int broker) {
    return checkedBroker(client.write("POST", brokerPath(broker) + "/decommission", Json.object())).json();
  }

  /** Returns the decommissioning progress, or empty if the broker is removed or is not being decommissioned. */
  public Optional<JsonNode> decommissionProgress(int broker) {
    Reply reply = client.read(brokerPath(broker) + "/decommission", ClusterClient.JSON);
    return reply.status() == 404 ? Optional.empty() : Optional.of(ClusterClient.checked(reply).json());
  }

  public void cancelDecommission(int broker) {
    checkedBroker(client.write("DELETE", brokerPath(broker) + "/decommission", ""));
  }

  /** Unregisters a broker that has stopped and has no replicas. */
  public void unregister(int broker) {
    checkedBroker(client.write("DELETE", brokerPath(broker), ""));
  }

  private static Reply checked(Reply reply, String topic) {
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND,
          reply.errorCode() == 40402 ? reply.errorMessage() : "topic " + topic + " does not exist",
          reply.errorCode() == 40402
              ? "`ottla topics describe " + topic + "` lists its partitions"
              : "`ottla topics list` shows the existing topics");
    }
    return ClusterClient.checked(reply);
  }

  private static Reply checkedBroker(Reply reply) {
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND, reply.errorMessage(), "`ottla brokers list` shows the registered "
          + "brokers");
    }
    return ClusterClient.checked(reply);
  }

  private String topicPath(String topic) {
    return client.cluster() + "/topics/" + ClusterClient.segment(topic);
  }

  private String brokerPath(int broker) {
    return client.cluster() + "/brokers/" + broker;
  }
}
