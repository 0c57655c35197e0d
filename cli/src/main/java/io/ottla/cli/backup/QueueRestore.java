package io.ottla.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Restores queues and subscriptions, after the records of their topics. A failure affects only its own queue, and an
 * existing queue is never changed, so the restore can be repeated.
 *
 * <p>The API creates a queue and sets its positions in separate requests. In between, a queue is at {@code earliest},
 * so that an interruption skips no record. A subscription is at {@code latest} until it is paused, so that it posts no
 * restored record before its receiver has the new secret.
 */
final class QueueRestore {
  private static final int QUEUE_NOT_FOUND_CODE = 40_410;
  private static final int CREATED = 201;

  private final Console console;
  private final ClusterClient client;
  private final Map<String, TopicContents> contents;
  private final Set<String> verifiedTopics = new HashSet<>();

  /** @param contents by name, the topics of all queues that will be restored */
  QueueRestore(Console console, ClusterClient client, Map<String, TopicContents> contents) {
    this.console = console;
    this.client = client;
    this.contents = contents;
  }

  /** Restores the queues and subscriptions, and returns the command's exit code. */
  int restore(List<StoredQueue> queues) {
    List<StoredQueue> restored = new ArrayList<>();
    boolean failed = false;
    for (StoredQueue queue : queues) {
      try {
        if (exists(queue)) {
          console.printErr(queue.title() + " already exists and is left unchanged; if an interrupted restore created "
              + "it without reporting it, delete it and run the restore again");
        } else {
          create(queue);
          restored.add(queue);
        }
      } catch (CommandFailure failure) {
        console.printErr(queue.title() + " was not restored: " + failure.text());
        failed = true;
      }
    }
    console.print("restored " + StoredQueue.count(restored));
    if (failed) {
      console.printErr("to restore the remaining queues and subscriptions, fix the cause and run the restore again "
          + "with --only-queues");
    }
    return failed ? ExitCode.PARTLY_DONE : ExitCode.OK;
  }

  private boolean exists(StoredQueue queue) {
    Reply reply = client.read(queue.path(), ClusterClient.JSON);
    if (reply.errorCode() == QUEUE_NOT_FOUND_CODE) {
      return false;
    }
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.CONFLICT,
          reply.server() + " does not support " + queue.kind().plural() + "; upgrade the cluster");
    }
    String topic = ClusterClient.checked(reply).json().path("topic").asText();
    if (!topic.equals(queue.topic())) {
      throw new CommandFailure(ExitCode.CONFLICT, "the name is in use for topic " + topic);
    }
    return true;
  }

  private void create(StoredQueue queue) {
    TopicContents topic = Objects.requireNonNull(contents.get(queue.topic()));
    requireRecords(queue.topic(), topic);
    requireDeadLetterTopic(queue);
    boolean push = queue.kind() == QueueKind.SUBSCRIPTION;
    JsonNode created = put(queue, push ? "latest" : "earliest");
    ObjectNode seek = Json.object();
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      seek.withArrayProperty("positions").add(topic.translate(partition, queue.position(partition)));
    }
    try {
      if (push) {
        ClusterClient.checked(client.write("POST", queue.path() + "/pause", ""));
      }
      ClusterClient.checked(client.write("POST", queue.path() + "/seek", seek));
    } catch (CommandFailure failure) {
      throw rollBack(queue, failure);
    }
    report(queue, created);
  }

  /** Fails unless the cluster's topic can be the restored one. In any other topic, the positions have no meaning. */
  private void requireRecords(String name, TopicContents topic) {
    if (verifiedTopics.contains(name)) {
      return;
    }
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      long end = new Topics(client).offsets(name, partition).end();
      if (end < topic.records(partition)) {
        throw new CommandFailure(ExitCode.CONFLICT, "partition " + partition + " of topic " + name + " ends at offset "
            + end + ", but the backup has " + topic.records(partition) + " records for it; delete the topic and "
            + "restore it with --topic");
      }
    }
    verifiedTopics.add(name);
  }

  private void requireDeadLetterTopic(StoredQueue queue) {
    String name = queue.settings().path("dead_letter_topic").asText("");
    if (!name.isEmpty() && client.read("/topics/" + ClusterClient.segment(name), ClusterClient.V2).status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND,
          "its dead-letter topic " + name + " does not exist; restore or create that topic");
    }
  }

  private JsonNode put(StoredQueue queue, String start) {
    Reply reply;
    try {
      reply = ClusterClient.checked(client.write("PUT", queue.path(),
          queue.settings().deepCopy().put("topic", queue.topic()).put("start", start)));
    } catch (CommandFailure failure) {
      throw failure.exitCode() == ExitCode.UNKNOWN_OUTCOME ? rollBack(queue, failure) : failure;
    }
    if (reply.status() != CREATED) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "another client created it at the same time; it now has the backup's settings, but not its positions");
    }
    return reply.json();
  }

  /** Deletes a queue that lacks its positions, because a repeated restore would leave it as it is. */
  private CommandFailure rollBack(StoredQueue queue, CommandFailure cause) {
    try {
      Reply reply = client.write("DELETE", queue.path(), "");
      if (reply.errorCode() != QUEUE_NOT_FOUND_CODE) {
        ClusterClient.checked(reply);
      }
      return cause;
    } catch (CommandFailure failure) {
      return new CommandFailure(cause.exitCode(), cause.text() + "; it may exist without its positions, so run `ottla "
          + queue.kind().plural() + " delete " + queue.name() + "`");
    }
  }

  private void report(StoredQueue queue, JsonNode created) {
    if (queue.kind() == QueueKind.QUEUE) {
      console.printErr("restored " + queue.title());
    } else {
      console.print(queue.title() + " has the new secret " + created.path("secret").asText());
      console.printErr(queue.title() + " is paused"
          + (queue.state().equals("active") ? "" : ", and was " + queue.state() + " at the time of the backup")
          + "; its secret is not shown again. Install the secret in the receiver, then run `ottla subscriptions resume "
          + queue.name() + "`");
    }
    if (queue.positions().isEmpty()) {
      console.printErr("warning: " + queue.title() + " starts at the first record, because the backup does not "
          + "include its positions");
    }
  }
}
