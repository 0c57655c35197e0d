package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A client that administers either queues or push subscriptions, which have the same REST endpoints. */
public final class QueueClient {
  public static final String ORDERING = "ordering";
  /** The settings that requests and backups omit while they are not in use. */
  private static final List<String> OPTIONAL_SETTINGS =
      List.of(ORDERING, "filter", "rate_limit_per_second", QueueAddress.SHARE_GROUP);
  private static final List<String> QUEUE_SETTINGS =
      List.of("lease_ms", "max_deliveries", "retry_delay_ms", "retry_ms", "dead_letter_topic", "max_in_flight");
  private static final List<String> SUBSCRIPTION_SETTINGS =
      List.of("url", "dead_letter_topic", "retry_ms", "timeout_ms", "max_in_flight", "decode");
  private final ClusterClient client;
  private final Kind kind;

  public enum Kind {
    QUEUE,
    SUBSCRIPTION;

    /** Returns {@code queue} or {@code subscription}. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of both the REST collection and the command. */
    public String plural() {
      return label() + "s";
    }

    /** Returns the settings in a description, as the body of a request that replaces them. */
    public ObjectNode settings(JsonNode description) {
      ObjectNode settings = Json.object();
      (this == QUEUE ? QUEUE_SETTINGS : SUBSCRIPTION_SETTINGS).stream().filter(description::has)
          .forEach(name -> settings.set(name, description.get(name)));
      OPTIONAL_SETTINGS.stream().filter(description::hasNonNull)
          .forEach(name -> settings.set(name, description.get(name)));
      return settings.path(ORDERING).asString().equals("none") ? settings.without(ORDERING) : settings;
    }
  }

  public QueueClient(ClusterClient client, Kind kind) {
    this.client = client;
    this.kind = kind;
  }

  public JsonNode list() {
    return ClusterClient.checked(client.read("/" + kind.plural(), ClusterClient.JSON)).json().path(kind.plural());
  }

  /** Returns the settings and counts. */
  public JsonNode describe(QueueAddress queue) {
    return checked(queue, client.read(queue.path(""), ClusterClient.JSON)).json();
  }

  public Optional<JsonNode> find(QueueAddress queue) {
    Reply reply = client.read(queue.path(""), ClusterClient.JSON);
    return reply.status() == 404 ? Optional.empty() : Optional.of(checked(queue, reply).json());
  }

  /** @param created false if the request has replaced the settings of an existing queue or subscription */
  public record Stored(boolean created, JsonNode description) {}

  /** Creates a queue or subscription, or replaces all of its settings. */
  public Stored put(QueueAddress queue, JsonNode settings) {
    Reply reply = ClusterClient.checked(client.write("PUT", queue.putPath(settings), settings));
    return new Stored(reply.status() == 201, reply.json());
  }

  public void delete(QueueAddress queue) {
    Reply reply = client.write("DELETE", queue.path(""), "");
    if (reply.status() == 400 && queue.topic() == null && sharesName(queue)) {
      throw new CommandFailure(ExitCode.USAGE,
          "the share group " + QueueAddress.printable(queue.name()) + " has a queue for each of several topics",
          "select one with --topic; `ottla queues list` shows them");
    }
    checked(queue, reply);
  }

  private boolean sharesName(QueueAddress queue) {
    return list().valueStream().filter(one -> one.path("name").asString().equals(queue.name())).count() > 1;
  }

  /** Sends an action such as {@code seek}, and returns the response body, which may be empty. */
  public JsonNode post(QueueAddress queue, String action, JsonNode body) {
    Reply reply = checked(queue, client.write("POST", queue.path("/" + action), body));
    return reply.body().length == 0 ? Json.object() : reply.json();
  }

  /** Sends an action without a body. */
  public void control(QueueAddress queue, String action) {
    checkedResource(queue, client.write("POST", queue.path("/" + action), ""));
  }

  /** Reads a resource of a queue, such as its records. */
  public JsonNode inspect(QueueAddress queue, String resource) {
    return checkedResource(queue, client.read(queue.path("/" + resource), ClusterClient.JSON)).json();
  }

  /** A 404 can mean that the queue or only its resource is missing, and the strimzi dialect has one code for both. */
  private Reply checkedResource(QueueAddress queue, Reply reply) {
    if (reply.status() == 404)
      describe(queue);
    return ClusterClient.checked(reply);
  }

  /** Returns the response if its status is 2xx, and otherwise throws the corresponding {@link CommandFailure}. */
  public Reply checked(QueueAddress queue, Reply reply) {
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND, queue.title() + " does not exist",
          "`ottla " + kind.plural() + " list` shows the existing " + kind.plural());
    }
    return ClusterClient.checked(reply);
  }
}
