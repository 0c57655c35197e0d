package io.ottla.cli.client;

import java.util.Optional;
import tools.jackson.databind.util.RawValue;

/** A client for the JSON Schemas of topics. Documents stay text, so that their numbers keep every digit. */
public final class Schemas {
  private static final int UNKNOWN_TOPIC_CODE = 40401;
  private static final int INVALID_SCHEMA_CODE = 42213;

  private final ClusterClient client;

  public Schemas(ClusterClient client) {
    this.client = client;
  }

  public record Schema(int version, String document) {}

  /** Returns a topic's schema, or empty if the topic has none. */
  public Optional<Schema> get(String topic) {
    Reply reply = client.read(path(topic), ClusterClient.JSON);
    if (reply.status() == 404 && reply.errorCode() != UNKNOWN_TOPIC_CODE) {
      return Optional.empty();
    }
    ClusterClient.checked(reply);
    return Optional.of(new Schema((int) reply.headers().firstValueAsLong("Schema-Version").orElse(0), reply.text()));
  }

  /** Sets a topic's schema and returns its version. */
  public int set(String topic, String document, boolean force) {
    return ClusterClient.checked(put(topic, document, force)).json().path("version").asInt();
  }

  /** Sets a schema that a cluster has stored, even if it has mistakes. Brokers of 0.4.0 do not know {@code force}. */
  public void restore(String topic, String document) {
    Reply reply = put(topic, document, false);
    ClusterClient.checked(reply.errorCode() == INVALID_SCHEMA_CODE ? put(topic, document, true) : reply);
  }

  private Reply put(String topic, String document, boolean force) {
    return client.write("PUT", path(topic) + (force ? "?force=true" : ""), new RawValue(document));
  }

  public void delete(String topic) {
    ClusterClient.checked(client.write("DELETE", path(topic), ""));
  }

  private static String path(String topic) {
    return "/topics/" + ClusterClient.segment(topic) + "/schema";
  }
}
