package io.ottla.cli.queues;

import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Durations;
import io.ottla.cli.command.QueueTopicOption;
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
import tools.jackson.databind.node.ObjectNode;

@Command(name = "queues", description = "Manage queues, which deliver the records of a topic to any number of workers.",
    subcommands = {QueuesCommand.Create.class, QueuesCommand.ListQueues.class, QueuesCommand.Describe.class,
        QueuesCommand.Alter.class, QueuesCommand.Adopt.class, QueuesCommand.Delete.class, QueuesCommand.Redrive.class,
        QueuesCommand.Seek.class, QueuesCommand.Pause.class, QueuesCommand.Resume.class, QueuesCommand.Records.class,
        QueuesCommand.Cancel.class, QueuesCommand.Due.class},
    footer = {"", "Examples:", "  ottla queues create jobs --topic orders", "  ottla queues describe jobs", "",
        "To process the records of a queue, use `ottla work`."})
public final class QueuesCommand extends CommandGroup {
  /** The options that {@code create} and {@code alter} share. */
  static final class Settings {
    @Option(names = "--lease", paramLabel = "DURATION", converter = Durations.class,
        description = "How long a worker holds a record, from 1s to 12h (a new queue: 30s).")
    private @Nullable Duration lease;
    @Option(names = "--max-deliveries", paramLabel = "N",
        description = "A record is dead after this many failed deliveries (a new queue: 1000, or 5 with a dead-letter "
            + "topic).")
    private @Nullable Integer maxDeliveries;
    @Option(names = "--retry-delay", paramLabel = "DURATION", converter = Durations.class,
        description = "The delay after a failed delivery, up to 7d.")
    private @Nullable Duration retryDelay;
    @Option(names = "--retry-delays", paramLabel = "DURATION", split = ",", converter = Durations.class,
        description = "Instead of --retry-delay: the delays after the first, the second and each further failed "
            + "delivery. The last delay repeats (a new queue: 1s,5s,30s,2m,10m, or 0s with a dead-letter topic).")
    private List<Duration> retryDelays = new ArrayList<>();
    @Option(names = "--dead-letter-topic", paramLabel = "TOPIC",
        description = "An existing topic that receives a copy of each dead record.")
    private @Nullable String deadLetterTopic;
    @Option(names = "--max-in-flight", paramLabel = "N",
        description = "Maximum number of leased records in each partition (a new queue: 2000).")
    private @Nullable Integer maxInFlight;
    @Mixin
    private DeliveryOptions delivery = new DeliveryOptions();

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
      delivery.addTo(json);
      return json;
    }
  }

  @Command(name = "create", description = "Create a queue. Fails if the queue exists.",
      footer = {"", "Examples:", "  ottla queues create jobs --topic orders",
          "  ottla queues create jobs --topic orders --retry-delays 1s,1m,1h --dead-letter-topic dead"})
  static final class Create extends SharedCommands.Create {
    @Mixin
    private Settings settings = new Settings();
    @Option(names = "--share-group",
        description = "NAME is the id of a share group, which may already have queues for other topics.")
    private boolean shareGroup;

    Create() {
      super(Kind.QUEUE);
    }

    @Override
    QueueAddress address() {
      return new QueueAddress(kind, name, shareGroup ? topic : null);
    }

    @Override
    void addSettings(ObjectNode body) {
      body.setAll(settings.json());
      if (shareGroup)
        body.put(QueueAddress.SHARE_GROUP, true);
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

  @Command(name = "describe", description = "Show a queue's record counts, share consumers and settings.",
      footer = {"", "Examples:", "  ottla queues describe jobs",
          "  ottla queues describe jobs --json | jq .counts.available"})
  static final class Describe extends SharedCommands.Describe {
    @Mixin
    QueueTopicOption topic = selection;

    Describe() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "alter", description = "Change the specified settings of a queue, and keep the others.",
      footer = {"", "Examples:", "  ottla queues alter jobs --max-deliveries 10",
          "  ottla queues alter jobs --lease 5m --no-dead-letter-topic", "",
          "Adding or removing a dead-letter topic replaces a default --max-deliveries with the new default.",
          "Removing the topic also replaces a delay of 0s with the default delays."})
  static final class Alter extends SharedCommands.Alter {
    /** The broker's default, unless the retry schedule needs more. */
    private static final int DELIVERIES_WITH_DEAD_LETTERS = 5;
    private static final int DELIVERIES_WITHOUT_DEAD_LETTERS = 1_000;
    @Mixin
    QueueTopicOption topic = selection;
    @Mixin
    private Settings settings = new Settings();

    Alter() {
      super(Kind.QUEUE);
    }

    @Override
    ObjectNode changes() {
      return settings.json();
    }

    @Override
    void reconcile(ObjectNode current, ObjectNode changes) {
      if (changes.path("dead_letter_topic").isNull() && current.hasNonNull("dead_letter_topic"))
        removeDeadLetterDefaults(current);
      if (changes.hasNonNull("dead_letter_topic") && !current.hasNonNull("dead_letter_topic")
          && current.path("max_deliveries").asInt() == DELIVERIES_WITHOUT_DEAD_LETTERS)
        current.remove("max_deliveries"); // a failing record would reach the topic only after days
      // The two fields must agree.
      if (changes.has("retry_delay_ms") && current.has("retry_ms"))
        current.putArray("retry_ms").add(changes.get("retry_delay_ms"));
      if (changes.has("retry_ms"))
        current.remove("retry_delay_ms");
    }

    /** Without a redrive, the few immediate retries of a queue with dead letters would lose jobs in a short outage. */
    private static void removeDeadLetterDefaults(ObjectNode current) {
      int waits = current.path("retry_ms").size();
      if (current.path("max_deliveries").asInt() == Math.max(DELIVERIES_WITH_DEAD_LETTERS, waits + 1))
        current.remove("max_deliveries");
      if (waits == 0 && current.path("retry_delay_ms").asLong() == 0)
        current.remove("retry_delay_ms");
    }
  }

  @Command(name = "pause", description = "Stop leasing records until the queue is resumed. Workers keep their leases.",
      footer = {"", "Examples:", "  ottla queues pause jobs", "  ottla queues pause billing --topic orders"})
  static final class Pause extends ControlCommands.SetPaused {
    @Mixin
    QueueTopicOption topic = selection;

    Pause() {
      super(Kind.QUEUE, true);
    }
  }

  @Command(name = "resume", description = "Resume a paused queue.",
      footer = {"", "Examples:", "  ottla queues resume jobs", "  ottla queues resume billing --topic orders"})
  static final class Resume extends ControlCommands.SetPaused {
    @Mixin
    QueueTopicOption topic = selection;

    Resume() {
      super(Kind.QUEUE, false);
    }
  }

  @Command(name = "records", description = "List the leased, delayed and retrying records, without leasing them.",
      footer = {"", "Examples:", "  ottla queues records jobs", "  ottla queues records jobs --state retrying --json",
          "",
          "UNTIL is the end of the lease, or the time at which the record is due."})
  static final class Records extends ControlCommands.Records {
    @Mixin
    QueueTopicOption topic = selection;

    Records() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "cancel", description = "Settle one record without delivering it. It stays in the topic.",
      footer = {"", "Examples:", "  ottla queues cancel jobs 0 42",
          "  ottla queues cancel jobs 0 42 --server broker-1:8081"})
  static final class Cancel extends ControlCommands.Cancel {
    @Mixin
    QueueTopicOption topic = selection;

    Cancel() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "due", description = "Make one delayed or retrying record due now.",
      footer = {"", "Examples:", "  ottla queues due jobs 0 42", "  ottla queues due jobs 0 42 --server broker-1:8081"})
  static final class Due extends ControlCommands.Due {
    @Mixin
    QueueTopicOption topic = selection;

    Due() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "adopt", description = "Become the owner of a queue, with whose permissions it copies dead letters.",
      footer = {"", "Examples:", "  ottla queues adopt jobs",
          "  ottla queues list --json | jq -r '.[] | select(.needs_owner).name' | xargs -n1 ottla queues adopt"})
  static final class Adopt extends SharedCommands.Adopt {
    @Mixin
    QueueTopicOption topic = selection;

    Adopt() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "delete", description = "Delete a queue, but not its topic. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla queues delete jobs", "  ottla queues delete jobs --yes", "",
          "If a share group has created queues for several topics, --topic is required."})
  static final class Delete extends SharedCommands.Delete {
    @Mixin
    QueueTopicOption topic = selection;

    Delete() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "redrive", description = "Deliver a queue's dead records again. Requires a dead-letter topic.",
      footer = {"", "Examples:", "  ottla queues redrive jobs", "  ottla queues redrive jobs --max 10"})
  static final class Redrive extends SharedCommands.Redrive {
    @Mixin
    QueueTopicOption topic = selection;

    Redrive() {
      super(Kind.QUEUE);
    }
  }

  @Command(name = "seek", description = "Replay or purge a queue. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla queues seek jobs --to 2026-12-31T08:00:00Z",
          "  ottla queues seek jobs --to latest --yes", "", "Workers lose the leases that they hold."})
  static final class Seek extends SharedCommands.Seek {
    @Mixin
    QueueTopicOption topic = selection;

    Seek() {
      super(Kind.QUEUE);
    }
  }
}
