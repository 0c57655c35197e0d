package io.ottla.cli.topics;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Describes how a change of a topic affects the queues and subscriptions that the user may describe. */
final class DependentQueues {
  private static final int MAX_NAMES = 20;

  private DependentQueues() {
  }

  /** Returns the sentences for a prompt, each after a space, or an empty string if no queue uses the topic. */
  static String describe(ClusterClient client, String topic) {
    List<String> deleted = new ArrayList<>();
    List<String> stopped = new ArrayList<>();
    try {
      for (QueueClient.Kind kind : QueueClient.Kind.values()) {
        for (JsonNode queue : new QueueClient(client, kind).list()) {
          String name = kind.label() + " " + QueueAddress.printable(queue.path("name").asString());
          if (topic.equals(queue.path("topic").stringValue(null))) {
            deleted.add(name);
          } else if (topic.equals(queue.path("dead_letter_topic").stringValue(null))) {
            stopped.add(name);
          }
        }
      }
    } catch (CommandFailure e) {
      return " Its queues and subscriptions, which could not be listed, are also deleted.";
    }
    return (deleted.isEmpty() ? "" : " It also deletes " + names(deleted) + ".")
        + (stopped.isEmpty() ? ""
            : " Without this dead-letter topic, dead records stay pending and can stop " + names(stopped) + ".");
  }

  /** Returns the prompt for adding partitions, or an empty string if the topic has no ordered queue. */
  static String describeReordering(ClusterClient client, String topic) {
    List<String> ordered = new ArrayList<>();
    for (QueueClient.Kind kind : QueueClient.Kind.values()) {
      Reply reply = client.read("/" + kind.plural(), ClusterClient.JSON);
      if (reply.ok()) { // otherwise, only the broker checks for a backlog
        reply.json().path(kind.plural()).valueStream()
            .filter(queue -> topic.equals(queue.path("topic").stringValue(null))
                && queue.path(QueueClient.ORDERING).asString().equals("key"))
            .forEach(queue -> ordered.add(kind.label() + " " + QueueAddress.printable(queue.path("name").asString())));
      }
    }
    return ordered.isEmpty() ? ""
        : "Keys will map to other partitions, so " + names(ordered) + " can deliver a key's new records before its "
            + "older ones. Stop the producers and drain the backlog first.";
  }

  private static String names(List<String> all) {
    return all.size() <= MAX_NAMES ? String.join(", ", all)
        : String.join(", ", all.subList(0, MAX_NAMES)) + " and " + (all.size() - MAX_NAMES) + " more";
  }
}
