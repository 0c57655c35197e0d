package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;

/** A client for the mirror routes of the REST API. */
public final class Mirrors {
  public static final String MIRRORING = "mirroring";
  public static final String FAILED = "failed";
  public static final String CONFLICT = "conflict";
  public static final String PROMOTED = "promoted";
  private static final int NOT_FOUND_CODE = 40_415;
  /** How long a broker may wait for one batch of a slow source. */
  private static final Duration VERIFICATION_WAIT = Duration.ofMinutes(10);

  private final ClusterClient client;

  public Mirrors(ClusterClient client) {
    this.client = client;
  }

  /** Returns whether an element of {@code mirror_topics} still belongs to its source, and so rejects writes. */
  public static boolean isMirrorTopic(JsonNode topic) {
    return hasState(topic, MIRRORING) || hasState(topic, FAILED);
  }

  public static boolean hasState(JsonNode described, String state) {
    return described.path("state").asString().equals(state);
  }

  /** Returns a command line for a hint, in backticks. */
  public static String command(String verb, String mirror) {
    return "`ottla mirrors " + verb + " " + Shell.quoted(mirror) + "`";
  }

  public JsonNode list() {
    return checked(client.read("/mirrors", ClusterClient.JSON)).json().path("mirrors");
  }

  public Optional<JsonNode> find(String mirror) {
    Reply reply = client.read(path(mirror), ClusterClient.JSON);
    return reply.status() == 404 ? Optional.empty() : Optional.of(checked(reply).json());
  }

  public JsonNode describe(String mirror) {
    return find(mirror).orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND,
        "mirror " + mirror + " does not exist", "`ottla mirrors list` shows the existing mirrors"));
  }

  /** Returns a topic of the mirror with its partitions. */
  public JsonNode topic(String mirror, String topic) {
    return get(topicPath(mirror, topic));
  }

  /** Compares one page of a partition with the source. Without an offset, it starts at the first common one. */
  public JsonNode verification(String mirror, String topic, int partition, OptionalLong offset) {
    String path = topicPath(mirror, topic) + "/partitions/" + partition + "/verification"
        + (offset.isPresent() ? "?offset=" + offset.getAsLong() : "");
    return checked(client.read(path, ClusterClient.JSON, VERIFICATION_WAIT.plus(client.timeout()))).json();
  }

  public JsonNode sourceAcls(String mirror) {
    return get(path(mirror) + "/acls");
  }

  /** Creates a mirror (status 201), or replaces its settings (status 200). */
  public Reply put(String mirror, JsonNode settings) {
    return checked(client.write("PUT", path(mirror), settings));
  }

  public void delete(String mirror) {
    checked(client.write("DELETE", path(mirror), ""));
  }

  /**
   * Posts an action, and returns the mirror's description.
   *
   * @param body an empty string if the action has no body
   * @param serverWait how long the broker may wait before it responds
   */
  public JsonNode post(String mirror, String action, Object body, Duration serverWait) {
    return checked(send(mirror, action, body, serverWait)).json();
  }

  /** Posts an action as {@link #post} does, but also returns an error response. */
  public Reply send(String mirror, String action, Object body, Duration serverWait) {
    return client.write("POST", path(mirror) + "/" + action, body, serverWait.plus(client.timeout()));
  }

  private JsonNode get(String path) {
    return checked(client.read(path, ClusterClient.JSON)).json();
  }

  /** An error message can quote the source cluster, so its control characters are replaced. */
  public static Reply checked(Reply reply) {
    if (reply.ok()) {
      return reply;
    }
    CommandFailure failure = ClusterClient.failure(reply);
    throw new CommandFailure(failure.exitCode(), QueueAddress.printable(failure.text()),
        reply.errorCode() == NOT_FOUND_CODE ? "`ottla mirrors list` shows the existing mirrors" : "");
  }

  private static String topicPath(String mirror, String topic) {
    return path(mirror) + "/topics/" + ClusterClient.segment(topic);
  }

  private static String path(String mirror) {
    return "/mirrors/" + ClusterClient.segment(mirror);
  }
}
