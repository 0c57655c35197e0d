package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The queues and subscriptions of a backup in progress. Their positions and checkpoints must be read before the
 * records: the backup then contains the dead letter of every settled record, and no offset is beyond the copied
 * records.
 */
final class QueueBackup {
  private final Console console;
  private final ClusterClient client;
  private final List<StoredQueue> found = new ArrayList<>();
  private boolean complete = true;

  private QueueBackup(Console console, ClusterClient client) {
    this.console = console;
    this.client = client;
  }

  /** Reads the queues and subscriptions that the user may describe. Failures are reported, and are not thrown. */
  static QueueBackup read(Console console, ClusterClient client) {
    QueueBackup backup = new QueueBackup(console, client);
    for (Kind kind : StoredQueue.KINDS) {
      StoredQueue.of(kind, backup.list(kind)).forEach(backup::add);
    }
    return backup;
  }

  private JsonNode list(Kind kind) {
    try {
      return client.get("/" + kind.plural()).path(kind.plural());
    } catch (CommandFailure failure) {
      console.printErr("the backup does not include " + kind.plural() + ": " + failure.text());
      complete &= failure.exitCode() == ExitCode.DENIED;
      return Json.array();
    }
  }

  private void add(StoredQueue queue) {
    try {
      found.add(withCheckpoint(queue.withPositions(client.get(queue.address().path("/positions")).path("positions"))));
    } catch (CommandFailure failure) {
      switch (failure.exitCode()) {
        case ExitCode.NOT_FOUND -> console.printErr(queue.title() + " was deleted during the backup");
        case ExitCode.DENIED ->
            console.printErr("the backup does not include " + queue.title() + ": " + failure.text());
        default -> {
          console.printErr("the backup does not include the positions of " + queue.title()
              + ", so a restore starts it at the first record: " + failure.text());
          found.add(queue);
          complete = false;
        }
      }
    }
  }

  private StoredQueue withCheckpoint(StoredQueue queue) {
    try {
      StoredCheckpoint checkpoint = StoredCheckpoint.read(client, queue.address());
      long omitted = checkpoint.json().path("omitted_copies").asLong();
      if (omitted > 0) {
        complete = false;
        console.printErr("the backup does not include " + omitted + " redriven copies of " + queue.title()
            + " from its former dead-letter topic");
      }
      return queue.with(checkpoint);
    } catch (CommandFailure failure) {
      if (failure.exitCode() == ExitCode.NOT_FOUND) {
        throw failure;
      }
      complete = false;
      console.printErr("warning: the backup does not include the unsettled offsets of " + queue.title() + ", so a "
          + "restore delivers all records from the first unsettled one, even if they were acknowledged: "
          + failure.text());
      return queue;
    }
  }

  /** Adds the queues and subscriptions whose topics are in {@code cluster.json} to that document, and returns them. */
  List<StoredQueue> addTo(ObjectNode cluster) {
    Set<String> topics =
        Set.copyOf(cluster.path("topics").valueStream().map(one -> one.path("name").asString()).toList());
    for (StoredQueue queue : found) {
      if (topics.contains(queue.topic())) {
        queue.addTo(cluster);
      } else {
        console.printErr("the backup does not include " + queue.title() + ", because it does not include topic "
            + queue.topic());
      }
    }
    return StoredQueue.all(cluster);
  }

  /** Returns false if jobs are omitted, or a request failed for a reason other than a missing queue or permission. */
  boolean isComplete() {
    return complete;
  }
}
