package io.ottla.cli.backup;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Enables the retention and compaction of restored topics whose queues exist. Brokers keep unsettled records only for
 * existing queues, so a restore pauses both until then. A pause is stored in the topic's settings, so any later run
 * can end it.
 */
final class PausedTopics {
  private final Console console;
  private final TopicRestore topics;
  private final String backup;
  private final JsonNode cluster;
  private final List<StoredQueue> selected;

  /**
   * @param backup the arguments of `ottla restore` that name the backup
   * @param selected the queues that this run restores
   */
  PausedTopics(Console console, TopicRestore topics, String backup, JsonNode cluster, List<StoredQueue> selected) {
    this.console = console;
    this.topics = topics;
    this.backup = backup;
    this.cluster = cluster;
    this.selected = selected;
  }

  /** Resumes the topics of the selected queues that no missing queue uses, and returns false if a request fails. */
  boolean resume(List<StoredQueue> failed, Map<String, ? extends RestoredTopic> contents) {
    boolean succeeded = true;
    for (JsonNode topic : cluster.path("topics")) {
      String name = topic.path("name").asString();
      try {
        if (!users(name, selected).isEmpty() && contents.containsKey(name) && topics.isPaused(name)) {
          // A queue that this run has not selected may be missing as long as its own topic is paused.
          List<StoredQueue> missing = users(name, StoredQueue.all(cluster)).stream()
              .filter(queue -> selected.contains(queue) ? failed.contains(queue) : topics.isPaused(queue.topic()))
              .toList();
          if (missing.isEmpty()) {
            topics.resume(topic, Objects.requireNonNull(contents.get(name)));
          } else {
            report(name, missing);
          }
        }
      } catch (CommandFailure failure) {
        console.printErr("the retention and compaction of topic " + name + " may still be disabled: " + failure.text()
            + "; to enable them, run " + command(users(name, selected)));
        succeeded = false;
      }
    }
    return succeeded;
  }

  /** Reports that a completely restored topic stays paused, because the run ends before it restores the queues. */
  void reportAborted(String topic) {
    report(topic, users(topic, selected));
  }

  private void report(String topic, List<StoredQueue> missing) {
    console.printErr("warning: the retention and compaction of topic " + topic + " stay disabled until the restore of "
        + missing.stream().map(StoredQueue::title).collect(Collectors.joining(", ")) + " is complete; to continue, run "
        + command(missing));
  }

  private String command(List<StoredQueue> queues) {
    return "`ottla restore " + backup + " --only-queues"
        + queues.stream().map(queue -> " --topic " + queue.topic()).distinct().collect(Collectors.joining()) + "`";
  }

  private static List<StoredQueue> users(String topic, List<StoredQueue> queues) {
    return queues.stream().filter(queue -> queue.uses(topic)).toList();
  }
}
