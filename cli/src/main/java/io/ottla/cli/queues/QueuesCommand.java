package io.ottla.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "queues", description = "Manage queues, which deliver the records of a topic to any number of workers.",
    subcommands = {QueuesCommand.Create.class, QueuesCommand.ListQueues.class, QueuesCommand.Describe.class,
        QueuesCommand.Alter.class, QueuesCommand.Adopt.class, QueuesCommand.Delete.class, QueuesCommand.Redrive.class,
        QueuesCommand.Seek.class},
    footer = {"", "Examples:", "  ottla queues create jobs --topic orders", "  ottla queues describe jobs", "",
        "To process the records of a queue, use `ottla work`."})
public final class QueuesCommand extends CommandGroup {
  /** The options that {@code create} and {@code alter} share. */
  static final class Settings {
    @Option(names = "--lease", paramLabel = "DURATION", converter = Durations.class,
        description = "How long a worker holds a record, from 1s to 12h (a new queue: 30s).")
    private @Nullable Duration lease;
    @Option(names = "--max-deliveries", paramLabel = "N",
        description = "A record is dead after this many failed deliveries (a new queue: 5).")
    private @Nullable Integer maxDeliveries;
    @Option(names = "--retry-delay", paramLabel = "DURATION", converter = Durations.class,
        description = "The delay after a failed delivery, up to 7d (a new queue: 0s).")
    private @Nullable Duration retryDelay;
    @Option(names = "--retry-delays", paramLabel = "DURATION", split = ",", converter = Durations.class,
        description = "Instead of --retry-delay: the delays after the first, the second and each further failed "
            + "delivery. The last delay repeats.")
    private List<Duration> retryDelays = new ArrayList<>();
    @Option(names = "--dead-letter-topic", paramLabel = "TOPIC",
        description = "An existing topic that receives a copy of each dead record.")
    private @Nullable String deadLetterTopic;
    @Option(names = "--max-in-flight", paramLabel = "N",
        description = "Maximum number of leased records in each partition (a new queue: 2000).")
    private @Nullable Integer maxInFlight;

    /** Returns the fields of the options that are given. */
    ObjectNode json() {
      if (retryDelay != null && !retryDelays.isEmpty())
        throw new CommandFailure(ExitCode.USAGE, "--retry-delay and --retry-delays cannot be combined");
      ObjectNode json = Json.object();
      if (lease != null)
        json.put("lease_ms", lease.toMillis());
      if (maxDeliveries != null)
        json.put("max_deliveries", maxDeliveries);
      if (retryDelay != null)
        json.put("retry_delay_ms", retryDelay.toMillis());
      retryDelays.forEach(delay -> json.withArrayProperty("retry_ms").add(delay.toMillis()));
      if (deadLetterTopic != null)
        json.put("dead_letter_topic", deadLetterTopic);
      if (maxInFlight != null)
        json.put("max_in_flight", maxInFlight);
      return json;
    }
  }

  @Command(name = "create", description = "Create a queue. Fails if the queue exists.",
      footer = {"", "Examples:", "  ottla queues create jobs --topic orders",
          "  ottla queues create jobs --topic orders --retry-delays 1s,1m,1h --dead-letter-topic dead"})
  static final class Create extends SharedCommands.Create {
    @Mixin
    private Settings settings = new Settings();

    Create() {
      super(Kind.QUEUE);
    }

    @Override
    void addSettings(ObjectNode body) {
      body.setAll(settings.json());
    }
  }

  @Command(name = "list", description = "List queues with their record counts.",
      footer = {"", "Examples:", "  ottla queues list", "  ottla queues list --json | jq -r '.[].name'", "",
          "DEAD is a running total. A count such as >=5 excludes partitions without a leader. - means unknown."})
  static final class ListQueues extends SharedCommands.ListAll {
    ListQueues() {
      super(Kind.QUEUE, "topic");
    }
  }

  @Command(name = "describe", description = "Show a queue's record counts and settings.",
      footer = {"", "Examples:", "  ottla queues describe jobs",
          "  ottla queues describe jobs --json | jq .counts.available"})
  static final class Describe extends SharedCommands.Describe {
    Describe() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "alter", description = "Change the specified settings of a queue, and keep the others.",
      footer = {"", "Examples:", "  ottla queues alter jobs --max-deliveries 10",
          "  ottla queues alter jobs --lease 5m --no-dead-letter-topic"})
  static final class Alter extends SharedCommands.Named {
    @Mixin
    private Settings settings = new Settings();
    @Option(names = "--no-dead-letter-topic", description = "Only count dead records, and do not copy them.")
    private boolean noDeadLetterTopic;
    @Option(names = "--json", description = "Print the description as JSON.")
    private boolean json;

    Alter() {
      super(Kind.QUEUE);
    }

    @Override
    public Integer call() {
      ObjectNode changes = changes();
      QueueClient queues = queues();
      // The request resets every setting that it does not contain.
      JsonNode current = queues.describe(name);
      ObjectNode body = current.<ObjectNode>deepCopy().retain("topic", "start", "lease_ms", "max_deliveries",
          "retry_delay_ms", "retry_ms", "dead_letter_topic", "max_in_flight");
      // The broker prefers retry_ms, and warns if a request omits a stored schedule.
      if (changes.has("retry_delay_ms") && body.has("retry_ms"))
        body.putArray("retry_ms").add(changes.get("retry_delay_ms"));
      if (changes.has("retry_ms"))
        body.remove("retry_delay_ms");
      QueueClient.Stored stored = queues.put(name, body.setAll(changes));
      requireReplaced(stored);
      console().print(json ? Json.compact(stored.description()) : "altered " + subject());
      return ExitCode.OK;
    }

    private ObjectNode changes() {
      ObjectNode changes = settings.json();
      if (noDeadLetterTopic && changes.has("dead_letter_topic"))
        throw new CommandFailure(ExitCode.USAGE, "--dead-letter-topic and --no-dead-letter-topic cannot be combined");
      if (noDeadLetterTopic)
        changes.putNull("dead_letter_topic");
      if (changes.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "no setting is specified",
            "`ottla queues alter --help` shows the settings");
      }
      return changes;
    }
  }

  @Command(name = "adopt", description = "Become the owner of a queue, with whose permissions it copies dead letters.",
      footer = {"", "Examples:", "  ottla queues adopt jobs",
          "  ottla queues list --json | jq -r '.[] | select(.needs_owner).name' | xargs -n1 ottla queues adopt"})
  static final class Adopt extends SharedCommands.Adopt {
    Adopt() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "delete", description = "Delete a queue, but not its topic. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla queues delete jobs", "  ottla queues delete jobs --yes"})
  static final class Delete extends SharedCommands.Delete {
    Delete() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "redrive", description = "Deliver a queue's dead records again. Requires a dead-letter topic.",
      footer = {"", "Examples:", "  ottla queues redrive jobs", "  ottla queues redrive jobs --max 10"})
  static final class Redrive extends SharedCommands.Redrive {
    Redrive() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "seek", description = "Replay or purge a queue. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla queues seek jobs --to 2026-12-31T08:00:00Z",
          "  ottla queues seek jobs --to latest --yes", "", "Workers lose the leases that they hold."})
  static final class Seek extends SharedCommands.Seek {
    Seek() {
      super(Kind.QUEUE);
    }
  }
}
