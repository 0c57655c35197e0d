package io.ottla.cli.client;

import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Identifies a queue or a subscription in the REST API.
 *
 * @param topic selects one of the queues of a share group, which has one for each topic that it reads
 */
public record QueueAddress(Kind kind, String name, @Nullable String topic) {
  /** The field of a queue that belongs to a share group. */
  public static final String SHARE_GROUP = "share_group";

  /** @param rest the remainder of the path, which may be empty or have a query */
  public String path(String rest) {
    return base() + rest
        + (topic == null ? "" : (rest.contains("?") ? "&" : "?") + "topic=" + ClusterClient.segment(topic));
  }

  /** Returns the path of a PUT, whose body selects the topic. */
  public String putPath(JsonNode body) {
    return base() + (body.path(SHARE_GROUP).asBoolean() ? "?" + SHARE_GROUP + "=true" : "");
  }

  private String base() {
    // An empty name would address the collection.
    if (name.isEmpty())
      throw new CommandFailure(ExitCode.USAGE, "the name of the " + kind.label() + " is empty");
    return "/" + kind.plural() + "/" + ClusterClient.segment(name);
  }

  /** Returns how messages refer to the queue or subscription. */
  public String title() {
    return kind.label() + " " + printable(name) + (topic == null ? "" : " of topic " + topic);
  }

  /** Returns the command that applies a subcommand to the queue or subscription, quoted for a shell. */
  public String command(String subcommand) {
    return "ottla " + kind.plural() + " " + subcommand + " " + Shell.quoted(printable(name))
        + (topic == null ? "" : " --topic " + topic);
  }

  /** Returns a text without control characters, which a share group's id may contain. */
  public static String printable(String text) {
    return text.replaceAll("\\p{Cc}", "?");
  }
}
