package io.ottla.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A client that administers either queues or push subscriptions, which have the same REST endpoints. */
public final class QueueClient {
  /** Every description has this field from metadata level 4, which enables ordering, filters and share groups. */
  public static final String ORDERING = "ordering";
  /** The settings that a broker of version 0.2 lacks. */
  public static final List<String> DELIVERY_SETTINGS =
      List.of(ORDERING, "filter", "rate_limit_per_second", QueueAddress.SHARE_GROUP);
  private static final List<String> QUEUE_SETTINGS =
      List.of("lease_ms", "max_deliveries", "retry_delay_ms", "retry_ms", "dead_letter_topic", "max_in_flight");
  private static final List<String> SUBSCRIPTION_SETTINGS =
      List.of("url", "dead_letter_topic", "retry_ms", "timeout_ms", "max_in_flight", "decode");
  private static final int NO_QUEUE_CODE = 40410;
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

    /**
     * Returns the settings in a description, as the body of a request that replaces them. A setting of metadata level 4
     * is omitted while it has its default, because a broker of an earlier version rejects the field.
     */
    public ObjectNode settings(JsonNode description) {
      ObjectNode settings = Json.object();
      (this == QUEUE ? QUEUE_SETTINGS : SUBSCRIPTION_SETTINGS).stream().filter(description::has)
          .forEach(name -> settings.set(name, description.get(name)));
      DELIVERY_SETTINGS.stream().filter(description::hasNonNull)
          .forEach(name -> settings.set(name, description.get(name)));
      return settings.path(ORDERING).asText().equals("none") ? settings.without(ORDERING) : settings;
    }
  }

  public QueueClient(ClusterClient client, Kind kind) {
    this.client = client;
    this.kind = kind;
  }

  public JsonNode list() {
    return ClusterClient.checked(collection()).json().path(kind.plural());
  }

  /** Fails if the broker's version predates queues. */
  public void requireSupport() {
    collection();
  }

  private Reply collection() {
    Reply reply = client.read("/" + kind.plural(), ClusterClient.JSON);
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.CONFLICT,
          reply.server() + " does not support queues, subscriptions or delayed records",
          "upgrade all nodes, then run `ottla features upgrade`");
    }
    return reply;
  }

  /** Returns the settings and counts. */
  public JsonNode describe(QueueAddress queue) {
    return described(queue, client.read(queue.path(""), ClusterClient.JSON));
  }

  /** Returns the description in a response. A broker of an earlier version ignores the topic in the request. */
  public JsonNode described(QueueAddress queue, Reply reply) {
    JsonNode description = checked(queue, reply).json();
    if (queue.topic() != null && !queue.topic().equals(description.path("topic").asText()))
      throw missing(queue);
    return description;
  }

  public Optional<JsonNode> find(QueueAddress queue) {
    Reply reply = client.read(queue.path(""), ClusterClient.JSON);
    return isMissing(reply) ? Optional.empty() : Optional.of(checked(queue, reply).json());
  }

  /** @param created false if the request has replaced the settings of an existing queue or subscription */
  public record Stored(boolean created, JsonNode description) {}

  /** Creates a queue or subscription, or replaces all of its settings. */
  public Stored put(QueueAddress queue, JsonNode settings) {
    Reply reply = ClusterClient.checked(client.write("PUT", queue.putPath(settings), settings));
    return new Stored(reply.status() == 201, reply.json());
  }

  public void delete(QueueAddress queue) {
    requireTopic(queue);
    checked(queue, client.write("DELETE", queue.path(""), ""));
  }

  /** Sends an action such as {@code seek}, and returns the response body, which may be empty. */
  public JsonNode post(QueueAddress queue, String action, JsonNode body) {
    requireTopic(queue);
    Reply reply = checked(queue, client.write("POST", queue.path("/" + action), body));
    return reply.body().length == 0 ? Json.object() : reply.json();
  }

  /** Sends an action without a body to an endpoint that a broker of an earlier version may lack. */
  public void control(QueueAddress queue, String action) {
    supported(queue, client.write("POST", queue.path("/" + action), ""));
  }

  /** Reads from an endpoint that a broker of an earlier version lacks. */
  public JsonNode inspect(QueueAddress queue, String resource) {
    return supported(queue, client.read(queue.path("/" + resource), ClusterClient.JSON)).json();
  }

  private Reply supported(QueueAddress queue, Reply reply) {
    if (reply.status() != 404)
      return checked(queue, reply);
    if (describe(queue).has(ORDERING))
      throw ClusterClient.failure(reply);
    throw new CommandFailure(ExitCode.CONFLICT, reply.server() + " does not support this command",
        "upgrade all nodes, then run `ottla features upgrade`");
  }

  /** Prevents a change to another topic's queue by a broker that ignores the topic in the request. */
  private void requireTopic(QueueAddress queue) {
    if (queue.topic() != null)
      describe(queue);
  }

  /** Returns the response if its status is 2xx, and otherwise throws the corresponding {@link CommandFailure}. */
  public Reply checked(QueueAddress queue, Reply reply) {
    if (isMissing(reply))
      throw missing(queue);
    if (reply.status() == 400 && queue.topic() == null && reply.errorMessage().contains("query parameter 'topic'")) {
      throw new CommandFailure(ExitCode.USAGE,
          "the share group " + QueueAddress.printable(queue.name()) + " has a queue for each of several topics",
          "select one with --topic; `ottla queues list` shows them");
    }
    return ClusterClient.checked(reply);
  }

  private CommandFailure missing(QueueAddress queue) {
    return new CommandFailure(ExitCode.NOT_FOUND, queue.title() + " does not exist",
        "`ottla " + kind.plural() + " list` shows the existing " + kind.plural());
  }

  private boolean isMissing(Reply reply) {
    // Both an older broker and a listener with the strimzi dialect return a 404 without the specific code.
    if (reply.status() == 404 && reply.errorCode() != NO_QUEUE_CODE)
      requireSupport();
    return reply.status() == 404;
  }
}
