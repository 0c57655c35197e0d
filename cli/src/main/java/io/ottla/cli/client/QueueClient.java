package io.ottla.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.Locale;
import java.util.Optional;

/** A client that administers either queues or push subscriptions, which have the same REST endpoints. */
public final class QueueClient {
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

    public String path(String name) {
      // An empty name would address the collection.
      if (name.isEmpty())
        throw new CommandFailure(ExitCode.USAGE, "the name of the " + label() + " is empty");
      return "/" + plural() + "/" + ClusterClient.segment(name);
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
  public JsonNode describe(String name) {
    return checked(name, client.read(kind.path(name), ClusterClient.JSON)).json();
  }

  public Optional<JsonNode> find(String name) {
    Reply reply = client.read(kind.path(name), ClusterClient.JSON);
    return isMissing(reply) ? Optional.empty() : Optional.of(ClusterClient.checked(reply).json());
  }

  /** @param created false if the request has replaced the settings of an existing queue or subscription */
  public record Stored(boolean created, JsonNode description) {}

  /** Creates a queue or subscription, or replaces all of its settings. */
  public Stored put(String name, JsonNode settings) {
    Reply reply = ClusterClient.checked(client.write("PUT", kind.path(name), settings));
    return new Stored(reply.status() == 201, reply.json());
  }

  public void delete(String name) {
    checked(name, client.write("DELETE", kind.path(name), ""));
  }

  /** Sends an action such as {@code seek}, and returns the response body, which may be empty. */
  public JsonNode post(String name, String action, JsonNode body) {
    Reply reply = checked(name, client.write("POST", kind.path(name) + "/" + action, body));
    return reply.body().length == 0 ? Json.object() : reply.json();
  }

  /** Returns the response if its status is 2xx, and otherwise throws the corresponding {@link CommandFailure}. */
  public Reply checked(String name, Reply reply) {
    if (isMissing(reply)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, kind.label() + " " + name + " does not exist",
          "`ottla " + kind.plural() + " list` shows the existing " + kind.plural());
    }
    return ClusterClient.checked(reply);
  }

  private boolean isMissing(Reply reply) {
    // Both an older broker and a listener with the strimzi dialect return a 404 without the specific code.
    if (reply.status() == 404 && reply.errorCode() != NO_QUEUE_CODE)
      requireSupport();
    return reply.status() == 404;
  }
}
