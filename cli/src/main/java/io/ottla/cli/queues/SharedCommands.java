package io.ottla.cli.queues;

import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.QueueTopicOption;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The base classes of the subcommands that {@code queues} and {@code subscriptions} have in common. */
final class SharedCommands {
  private static final String POSITION = "earliest, latest, or a time such as 2026-12-31T08:00:00Z";

  private SharedCommands() {
  }

  /** A command for one queue or subscription. */
  abstract static class Named extends ClientCommand {
    final Kind kind;
    /** The commands for queues declare this object as a mixin. */
    final QueueTopicOption selection = new QueueTopicOption();
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    Named(Kind kind) {
      this.kind = kind;
    }

    final QueueClient queues() {
      return new QueueClient(client(), kind);
    }

    QueueAddress address() {
      return new QueueAddress(kind, name, selection.topic());
    }

    final String subject() {
      return address().title();
    }

    /** Fails if a request that should have replaced the settings has created the queue. */
    final void requireReplaced(QueueClient.Stored stored) {
      if (stored.created()) {
        throw new CommandFailure(ExitCode.CONFLICT,
            "another client deleted " + subject() + " at the same time, and this command has created it again",
            "`" + address().command("delete") + "` deletes the " + kind.label());
      }
    }
  }

  abstract static class Create extends Named {
    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "The topic to deliver.")
    String topic = "";
    @Option(names = "--start", paramLabel = "POSITION", defaultValue = "earliest",
        description = "The first records to deliver: " + POSITION + " (default: ${DEFAULT-VALUE}).")
    private String start = "earliest";
    @Option(names = "--if-not-exists",
        description = "Succeed without a change if the name already exists for this topic.")
    private boolean ifNotExists;
    @Option(names = "--json", description = "Print the description as JSON.")
    boolean json;

    Create(Kind kind) {
      super(kind);
    }

    abstract void addSettings(ObjectNode body);

    void printCreated(JsonNode description) {
      console().print(json ? Json.compact(description) : "created " + subject());
    }

    @Override
    public final Integer call() {
      ObjectNode body = Json.object().put("topic", topic).put("start", start);
      addSettings(body);
      QueueClient queues = queues();
      // The request that creates a queue would also replace the settings of an existing one.
      Optional<JsonNode> existing = queues.find(address());
      if (existing.isPresent())
        return keep(existing.get());
      QueueClient.Stored stored = queues.put(address(), body);
      if (!stored.created()) {
        throw new CommandFailure(ExitCode.CONFLICT,
            "another client created " + subject() + " at the same time, and this command has replaced its settings",
            "`" + address().command("describe") + "` shows the settings");
      }
      printCreated(stored.description());
      return ExitCode.OK;
    }

    private int keep(JsonNode existing) {
      String itsTopic = existing.path("topic").asString();
      if (!itsTopic.equals(topic))
        throw new CommandFailure(ExitCode.CONFLICT, subject() + " already exists for topic " + itsTopic);
      if (!ifNotExists) {
        throw new CommandFailure(ExitCode.CONFLICT, subject() + " already exists; nothing was changed",
            "add --if-not-exists to treat this as a success, or change its settings with `ottla " + kind.plural()
                + " alter`");
      }
      console().print(json ? Json.compact(existing) : subject() + " already exists");
      return ExitCode.OK;
    }
  }

  abstract static class ListAll extends ClientCommand {
    private final Kind kind;
    private final List<String> fields;
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    /** @param fields the fields of a description that the table shows before the counts */
    ListAll(Kind kind, String... fields) {
      this.kind = kind;
      this.fields = List.of(fields);
    }

    @Override
    public final Integer call() {
      JsonNode all = new QueueClient(client(), kind).list();
      if (json) {
        console().print(Json.compact(all));
      } else {
        QueueReport.list(kind, all, fields).printTo(console());
        QueueReport.warnAboutDelivery(console(), kind, all);
        QueueReport.warnAboutOwners(console(), kind, all);
      }
      return ExitCode.OK;
    }
  }

  abstract static class Describe extends Named {
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    Describe(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      JsonNode description = queues().describe(address());
      if (json) {
        console().print(Json.pretty(description));
      } else {
        QueueReport.describe(console(), description);
      }
      return ExitCode.OK;
    }
  }

  abstract static class Alter extends Named {
    @Option(names = "--no-dead-letter-topic", description = "Only count dead records, and do not copy them.")
    private boolean noDeadLetterTopic;
    @Option(names = "--no-filter", description = "Deliver all records.")
    private boolean noFilter;
    @Option(names = "--json", description = "Print the description as JSON.")
    private boolean json;

    Alter(Kind kind) {
      super(kind);
    }

    /** Returns the fields of the options that are given. */
    abstract ObjectNode changes();

    /** Removes or adjusts the current settings that would conflict with the changes. */
    void reconcile(ObjectNode current, ObjectNode changes) {
    }

    /** Applies an option such as {@code --no-filter}, which excludes the option that sets the field. */
    static void clear(ObjectNode changes, String field, String option) {
      if (changes.has(field))
        throw new CommandFailure(ExitCode.USAGE, "--" + option + " and --no-" + option + " cannot be combined");
      changes.putNull(field);
    }

    @Override
    public final Integer call() {
      ObjectNode changes = changes();
      if (noDeadLetterTopic)
        clear(changes, "dead_letter_topic", "dead-letter-topic");
      if (noFilter)
        clear(changes, "filter", "filter");
      if (changes.isEmpty()) {
        throw new CommandFailure(ExitCode.USAGE, "no setting is specified",
            "`ottla " + kind.plural() + " alter --help` shows the settings");
      }
      QueueClient queues = queues();
      // The request resets every setting that it does not contain, except for a subscription's secret and headers.
      JsonNode current = queues.describe(address());
      ObjectNode body = current.asObject().deepCopy().retain("topic", "start").setAll(kind.settings(current));
      reconcile(body, changes);
      QueueClient.Stored stored = queues.put(address(), body.setAll(changes));
      requireReplaced(stored);
      console().print(json ? Json.compact(stored.description()) : "altered " + subject());
      return ExitCode.OK;
    }
  }

  abstract static class Adopt extends Named {
    Adopt(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      QueueClient queues = queues();
      // The caller of a request that replaces the settings becomes the owner.
      JsonNode current = queues.describe(address());
      QueueClient.Stored stored =
          queues.put(address(), current.asObject().deepCopy().retain("topic").setAll(kind.settings(current)));
      requireReplaced(stored);
      if (!stored.description().hasNonNull("owner")) {
        throw new CommandFailure(ExitCode.CONFLICT, subject() + " still has no owner",
            "owners require authentication");
      }
      console().print(subject() + " is now owned by " + QueueReport.printable(stored.description().path("owner")));
      return ExitCode.OK;
    }
  }

  abstract static class Delete extends Named {
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    Delete(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      if (!yes) {
        Confirmation.require(console(), name, "not deleting " + subject(),
            "This permanently deletes " + subject() + " and its progress. The topic keeps its records.");
      }
      queues().delete(address());
      console().print("deleted " + subject());
      return ExitCode.OK;
    }
  }

  abstract static class Seek extends Named {
    @Option(names = "--to", required = true, paramLabel = "POSITION",
        description = "The new position: " + POSITION + ".")
    private String to = "";
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    Seek(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      if (!yes) {
        Confirmation.require(console(), name, "not repositioning " + subject(), "This discards the progress of "
            + subject() + ": it skips all records before the position, and delivers all later records again.");
      }
      queues().post(address(), "seek", Json.object().put("to", to));
      console().print("repositioned " + subject() + " to " + to);
      return ExitCode.OK;
    }
  }

  abstract static class Redrive extends Named {
    private static final long RECORDS_PER_REQUEST = 10_000;
    @Option(names = {"-n", "--max"}, paramLabel = "N", description = "Redrive at most N dead letters. Default: all.")
    private @Nullable Long max;
    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    Redrive(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      if (max != null && max < 1)
        throw new CommandFailure(ExitCode.USAGE, "--max must be at least 1");
      QueueClient queues = queues();
      // Without a limit, the loop would not end while redriven records become dead letters again.
      long limit =
          max != null ? max : Math.max(RECORDS_PER_REQUEST, queues.describe(address()).at("/counts/dead").asLong());
      long redriven = 0;
      long missing = 0;
      long removed = 0;
      boolean more = true;
      while (more && redriven + missing < limit) {
        JsonNode page = next(queues, Math.min(RECORDS_PER_REQUEST, limit - redriven - missing), redriven);
        redriven += page.path("redriven").asLong();
        missing += page.path("missing").asLong();
        removed += page.path("removed").asLong();
        more = page.path("more").asBoolean();
      }
      ObjectNode result = Json.object().put("redriven", redriven).put("missing", missing).put("more", more);
      console().print(json ? Json.compact(removed == 0 ? result : result.put("removed", removed))
          : redriven + " redriven, " + missing + " no longer in the topic"
              + (more ? "; more dead letters may remain" : ""));
      if (missing > 0) {
        console().printErr("warning: " + missing + " dead letters were not redriven, because " + subject() + " has "
            + "neither their originals nor complete copies with its signature; they remain in the dead-letter topic");
      }
      if (removed > 0) {
        console().printErr("warning: " + removed + " dead letters were removed from the dead-letter topic before "
            + "they were redriven; check its retention and its cleanup.policy");
      }
      return ExitCode.OK;
    }

    private JsonNode next(QueueClient queues, long count, long redriven) {
      try {
        return queues.post(address(), "redrive", Json.object().put("max_records", count));
      } catch (CommandFailure failure) {
        if (redriven == 0)
          throw failure;
        throw new CommandFailure(ExitCode.PARTLY_DONE, "stopped after " + redriven + " records: " + failure.text(),
            "run the command again to redrive the remaining dead letters");
      }
    }
  }
}
