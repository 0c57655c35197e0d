package io.ottla.cli.client;

import com.fasterxml.jackson.databind.util.RawValue;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.Optional;

/** A client for the JSON Schemas of topics. Documents stay text, so that their numbers keep every digit. */
public final class Schemas {
  private static final int UNKNOWN_TOPIC_CODE = 40401;
  private static final int REQUIRED_LEVEL = 3;
  private static final String UPGRADE = "upgrade all nodes, then run `ottla features upgrade`";

  private final ClusterClient client;

  public Schemas(ClusterClient client) {
    this.client = client;
  }

  public record Schema(int version, String document) {}

  /** Returns a topic's schema, or empty if the topic has none or the broker's version predates schemas. */
  public Optional<Schema> get(String topic) {
    Reply reply = client.read(path(topic), ClusterClient.JSON);
    if (reply.status() == 404 && reply.errorCode() != UNKNOWN_TOPIC_CODE) {
      return Optional.empty();
    }
    ClusterClient.checked(reply);
    return Optional.of(new Schema((int) reply.headers().firstValueAsLong("Schema-Version").orElse(0), reply.text()));
  }

  /** Sets a topic's schema and returns its version. */
  public int set(String topic, String document) {
    return checked(client.write("PUT", path(topic), new RawValue(document))).json().path("version").asInt();
  }

  public void delete(String topic) {
    checked(client.write("DELETE", path(topic), ""));
  }

  /** Fails if the cluster reports a metadata level without schemas. */
  public void requireSupport(String consequence) {
    Reply reply = client.read(client.cluster() + "/features", ClusterClient.JSON);
    if (reply.status() == 404 || (reply.ok() && reply.json().at("/data/0/level").asInt() < REQUIRED_LEVEL)) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "topic schemas require metadata level " + REQUIRED_LEVEL + "; " + consequence, UPGRADE);
    }
  }

  private static Reply checked(Reply reply) {
    if (reply.errorCode() == 404 && !reply.errorMessage().startsWith("Topic ")) {
      throw new CommandFailure(ExitCode.CONFLICT, reply.server() + " does not support topic schemas", UPGRADE);
    }
    return ClusterClient.checked(reply);
  }

  private static String path(String topic) {
    return "/topics/" + ClusterClient.segment(topic) + "/schema";
  }
}
