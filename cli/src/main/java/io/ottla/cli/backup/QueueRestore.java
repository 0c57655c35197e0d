package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Restores queues and subscriptions, after the records of their topics. A failure affects only its own queue, and a
 * complete queue is never changed, so the restore can be repeated.
 *
 * <p>The API creates a queue and sets its progress in separate requests. With the start position {@code restore}, it
 * delivers nothing in between. Otherwise, a queue is at {@code earliest}, so that an interruption skips no record.
 * A subscription is then at {@code latest} until it is paused, so that it posts nothing before its receiver has the
 * new secret.
 */
final class QueueRestore {
  private static final int CREATED = 201;
  private static final int NAME_IN_USE_CODE = 40_902;
  private static final List<Integer> INVALID_SETTINGS_CODES = List.of(400, 422);

  private final Console console;
  private final ClusterClient client;
  private final QueueTopics topics;
  private final boolean adoptBlocked;

  /** @param adoptBlocked whether to restore the queues that were blocked at the time of the backup */
  QueueRestore(Console console, ClusterClient client, QueueTopics topics, boolean adoptBlocked) {
    this.console = console;
    this.client = client;
    this.topics = topics;
    this.adoptBlocked = adoptBlocked;
  }

  /** Restores the queues and subscriptions of topics that no restore has paused, and returns the exit code. */
  int restore(List<StoredQueue> queues) throws InterruptedException {
    return restore(queues, _ -> true);
  }

  /** Restores the queues and subscriptions, resumes their topics, and returns the command's exit code. */
  int restore(List<StoredQueue> queues, PausedTopics paused) throws InterruptedException {
    return restore(queues, failed -> paused.resume(failed, topics.stored()));
  }

  /** @param finish receives the queues that were not restored, and returns whether it has succeeded */
  private int restore(List<StoredQueue> queues, Predicate<List<StoredQueue>> finish) throws InterruptedException {
    List<StoredQueue> restored = new ArrayList<>();
    List<StoredQueue> failed = new ArrayList<>();
    for (StoredQueue queue : queues) {
      try {
        if (exists(queue)) {
          console.printErr(queue.title() + " already exists and is left unchanged" + advice(queue));
        } else {
          requireOlderQueues(queue, failed);
          create(queue);
          restored.add(queue);
        }
      } catch (CommandFailure failure) {
        console.printErr(queue.title() + " was not restored: " + failure.text());
        failed.add(queue);
      }
    }
    console.print("restored " + StoredQueue.count(console, restored));
    if (!failed.isEmpty()) {
      console.printErr("to restore the remaining queues and subscriptions, fix the cause and run the restore again "
          + "with --only-queues");
    }
    return finish.test(failed) && failed.isEmpty() ? ExitCode.OK : ExitCode.PARTLY_DONE;
  }

  /** A name selects its oldest queue, so workers would otherwise receive and settle the records of another topic. */
  private static void requireOlderQueues(StoredQueue queue, List<StoredQueue> failed) {
    failed.stream().filter(older -> older.name().equals(queue.name())).findFirst().ifPresent(older -> {
      throw new CommandFailure(ExitCode.CONFLICT, "the older " + older.title() + " must be restored first");
    });
  }

  /** Deleting a queue that has got its checkpoint would repeat the jobs that its workers have processed since. */
  private String advice(StoredQueue queue) {
    if (!queue.checkpoint().isPresent() || !client.read(queue.address().path("/checkpoint"), ClusterClient.JSON).ok()) {
      return "; if an interrupted restore created it without reporting it, delete it and run the restore again";
    }
    return queue.kind() == Kind.QUEUE ? ""
        : "; if you lack its secret, run `ottla subscriptions rotate-secret " + queue.name() + "`";
  }

  private boolean exists(StoredQueue queue) {
    Reply reply = client.read(queue.address().path(""), ClusterClient.JSON);
    if (reply.status() == 404) {
      return false;
    }
    JsonNode description = ClusterClient.checked(reply).json();
    String topic = description.path("topic").asString();
    if (!topic.equals(queue.topic())) {
      throw new CommandFailure(ExitCode.CONFLICT, "the name is in use for topic " + topic);
    }
    if (description.path("restoring").asBoolean()) { // an interrupted restore has left it, and it has delivered nothing
      ClusterClient.checked(client.write("DELETE", queue.address().path(""), ""));
      return false;
    }
    return true;
  }

  private void create(StoredQueue queue) throws InterruptedException {
    requireConsent(queue);
    RestoredTopic topic = topics.topic(queue.topic());
    requireDeadLetterTopic(queue);
    List<String> warnings = new ArrayList<>();
    RestoredTopic letters = topics.letters(queue.deadLetterTopic(), warnings);
    boolean hasLetters = letters != null && !letters.isEmpty();
    boolean push = queue.kind() == Kind.SUBSCRIPTION;
    // With any other start position, such a queue could deliver records while it must not.
    boolean mustWait = queue.isPausedQueue() || !queue.headerNames().isEmpty();
    boolean restoring = queue.checkpoint().isPresent() || hasLetters || mustWait;
    Reply reply = put(queue, restoring ? "restore" : push ? "latest" : "earliest");
    if (!restoring && INVALID_SETTINGS_CODES.contains(reply.errorCode())) {
      restoring = true; // brokers accept some stored settings only in a restore
      reply = put(queue, "restore");
    }
    JsonNode created = created(queue, reply);
    try {
      if (push || queue.isPausedQueue()) {
        ClusterClient.checked(client.write("POST", queue.address().path("/pause"), ""));
      }
      if (restoring) {
        new CheckpointRestore(client, queue, topic, letters, warnings::add).run();
      } else {
        seek(queue, topic);
      }
    } catch (CommandFailure failure) {
      // If the last request has succeeded after all, workers are running. Otherwise, the next restore replaces
      // the queue. A subscription is paused, and its secret is not yet shown.
      throw restoring && !push ? failure : rollBack(queue, failure);
    }
    boolean exact = queue.checkpoint().isPresent();
    if (!exact) {
      warnings.add(repeatedRecords(queue, topic));
    }
    if (hasLetters && !exact) {
      warnings.add("cannot redrive its restored dead letters; to process them, create a queue on topic "
          + queue.deadLetterTopic());
    }
    if (!queue.headerNames().isEmpty()) {
      warnings.add("lacks its request headers " + String.join(", ", queue.headerNames()) + ", because a backup does "
          + "not contain their values; it cannot be resumed until you run `" + queue.address().command("alter")
          + " --headers-file FILE`");
    }
    addOwnerWarnings(queue, created, warnings);
    report(queue, created);
    warnings.forEach(warning -> console.printErr("warning: " + queue.title() + " " + warning));
  }

  /** A restored queue belongs to the user who restores it, so revocations of its former owner no longer apply. */
  private static void addOwnerWarnings(StoredQueue queue, JsonNode created, List<String> warnings) {
    JsonNode former = queue.ownership().path("owner");
    if (former.isString() && !former.equals(created.path("owner"))) {
      warnings.add("was owned by " + former + ", and now has "
          + (created.hasNonNull("owner") ? "the owner " + created.path("owner") : "no owner")
          + "; the former owner can take it back with `" + queue.address().command("adopt") + "`");
    }
    if (queue.wasBlocked()) {
      warnings.add("was blocked at the time of the backup, because its owner was not authorized, and no longer is; "
          + "check its destinations before you use it");
    }
  }

  private void seek(StoredQueue queue, RestoredTopic topic) {
    ObjectNode seek = Json.object();
    for (int partition = 0; partition < topic.partitionCount(); partition++) {
      seek.withArrayProperty("positions").add(topic.translate(partition, queue.position(partition)));
    }
    ClusterClient.checked(client.write("POST", queue.address().path("/seek"), seek));
  }

  /** Describes what a queue delivers if only its positions are restored. */
  private static String repeatedRecords(StoredQueue queue, RestoredTopic topic) {
    long records = IntStream.range(0, topic.partitionCount())
        .mapToLong(partition -> topic.end(partition) - topic.translate(partition, queue.position(partition))).sum();
    if (queue.positions().isEmpty()) {
      return "starts at the first record, because the backup does not include its positions";
    }
    return "delivers all " + records + " records from its first unsettled one, even if they were acknowledged, because "
        + "the backup does not include its unsettled offsets";
  }

  /**
   * A restored queue runs with the restoring user's permissions, and would send records to the destinations that a
   * former owner has chosen, although that owner's access was revoked.
   */
  private void requireConsent(StoredQueue queue) {
    if (queue.wasBlocked() && !adoptBlocked) {
      throw new CommandFailure(ExitCode.DENIED, "it was blocked at the time of the backup, because its owner "
          + queue.ownership().path("owner") + " was not authorized; check its destinations "
          + queue.settings().deepCopy().retain("url", "dead_letter_topic")
          + ", and add --adopt-blocked to run it with your permissions");
    }
  }

  private void requireDeadLetterTopic(StoredQueue queue) {
    String name = queue.deadLetterTopic();
    if (!name.isEmpty() && client.read("/topics/" + ClusterClient.segment(name), ClusterClient.V2).status() == 404) {
      throw new CommandFailure(ExitCode.NOT_FOUND,
          "its dead-letter topic " + name + " does not exist; restore or create that topic");
    }
  }

  private Reply put(StoredQueue queue, String start) {
    try {
      ObjectNode body = queue.settings().deepCopy().put("topic", queue.topic()).put("start", start);
      queue.headerNames().forEach(header -> body.withArrayProperty(StoredQueue.HEADER_NAMES).add(header));
      Reply reply = client.write("PUT", queue.address().putPath(body), body);
      if (reply.errorCode() == NAME_IN_USE_CODE && queue.sharesName() && !queue.isOfShareGroup()) {
        // An earlier run has restored the share group's queue for another topic.
        body.put(QueueAddress.SHARE_GROUP, true);
        return client.write("PUT", queue.address().putPath(body), body);
      }
      return reply;
    } catch (CommandFailure failure) {
      throw rollBackIfUnknown(queue, failure);
    }
  }

  private CommandFailure rollBackIfUnknown(StoredQueue queue, CommandFailure failure) {
    return failure.exitCode() == ExitCode.UNKNOWN_OUTCOME ? rollBack(queue, failure) : failure;
  }

  /** Returns the description of a queue that the request has created. */
  private JsonNode created(StoredQueue queue, Reply reply) {
    if (!reply.ok()) {
      throw rollBackIfUnknown(queue, ClusterClient.failure(reply));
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
      Reply reply = client.write("DELETE", queue.address().path(""), "");
      if (reply.status() != 404) {
        ClusterClient.checked(reply);
      }
      return cause;
    } catch (CommandFailure failure) {
      return new CommandFailure(cause.exitCode(), cause.text() + "; it may exist without its positions, so run `"
          + queue.address().command("delete") + "`");
    }
  }

  private void report(StoredQueue queue, JsonNode created) {
    if (queue.kind() == Kind.QUEUE) {
      console.printErr("restored " + queue.title() + (queue.isPausedQueue()
          ? ", which is paused as it was at the time of the backup; to resume it, run `"
              + queue.address().command("resume") + "`"
          : ""));
    } else {
      console.print(queue.title() + " has the new secret " + created.path("secret").asString());
      console.printErr(queue.title() + " is paused"
          + (queue.state().equals("active") ? "" : ", and was " + queue.state() + " at the time of the backup")
          + "; its secret is not shown again. Install the secret in the receiver, then run `ottla subscriptions resume "
          + queue.name() + "`");
    }
  }
}
