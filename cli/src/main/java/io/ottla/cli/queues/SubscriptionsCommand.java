package io.ottla.cli.queues;

import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.Durations;
import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "subscriptions",
    description = "Manage push subscriptions, which post the records of a topic to a URL as webhooks.",
    subcommands = {SubscriptionsCommand.Create.class, SubscriptionsCommand.ListSubscriptions.class,
        SubscriptionsCommand.Describe.class, SubscriptionsCommand.Alter.class,
        SubscriptionsCommand.Pause.class, SubscriptionsCommand.Resume.class,
        SubscriptionsCommand.Records.class, SubscriptionsCommand.Cancel.class, SubscriptionsCommand.Due.class,
        SubscriptionsCommand.Seek.class, SubscriptionsCommand.Redrive.class, SubscriptionsCommand.RotateSecret.class,
        SubscriptionsCommand.Adopt.class, SubscriptionsCommand.Delete.class},
    footer = {"", "Examples:", "  ottla subscriptions create hook --topic orders --url https://example.com/hook",
        "  ottla subscriptions describe hook"})
public final class SubscriptionsCommand extends CommandGroup {
  private static final String SHOWN_ONCE = "; store the signing secret now, because it cannot be shown again";

  /** The options that {@code create} and {@code alter} share. */
  static final class Settings {
    @Option(names = "--dead-letter-topic", paramLabel = "TOPIC",
        description = "An existing topic that receives a copy of each record whose last attempt has failed.")
    private @Nullable String deadLetterTopic;
    @Option(names = "--retry-delays", paramLabel = "DURATION", split = ",", converter = Durations.class,
        description = "The delays between attempts (initially: 5s,5m,30m,2h,5h,10h,14h,20h,1d).")
    private List<Duration> retryDelays = new ArrayList<>();
    @Option(names = "--attempt-timeout", paramLabel = "DURATION", converter = Durations.class,
        description = "The time limit of an attempt, from 1s to 30s (initially: 15s).")
    private @Nullable Duration attemptTimeout;
    @Option(names = "--max-in-flight", paramLabel = "N",
        description = "Maximum number of concurrent attempts for each partition (initially: 10).")
    private @Nullable Integer maxInFlight;
    @Option(names = "--decode", paramLabel = "true|false", arity = "1",
        description = "Whether to post records that have a schema id as JSON (initially: if the topic is typed).")
    private @Nullable Boolean decode;
    @Option(names = "--rate-limit", paramLabel = "N", description = "Maximum number of attempts per second.")
    private @Nullable Integer rateLimit;
    @Option(names = "--headers-file", paramLabel = "FILE",
        description = "A file with all custom request headers, one 'Name: value' on each line, or - for standard "
            + "input. The values are never shown again.")
    private @Nullable Path headersFile;
    @Mixin
    private DeliveryOptions delivery = new DeliveryOptions();

    /** Returns the fields of the options that are given. */
    ObjectNode json(Console console) {
      ObjectNode body = Json.object();
      if (deadLetterTopic != null)
        body.put("dead_letter_topic", deadLetterTopic);
      if (!retryDelays.isEmpty()) {
        ArrayNode delays = body.putArray("retry_ms");
        retryDelays.forEach(delay -> delays.add(delay.toMillis()));
      }
      if (attemptTimeout != null)
        body.put("timeout_ms", attemptTimeout.toMillis());
      if (maxInFlight != null)
        body.put("max_in_flight", maxInFlight);
      if (decode != null)
        body.put("decode", decode);
      if (rateLimit != null)
        body.put("rate_limit_per_second", rateLimit);
      if (headersFile != null)
        body.set("headers", HeadersFile.read(console, headersFile));
      delivery.addTo(body);
      return body;
    }
  }

  @Command(name = "create",
      description = "Create a subscription, and print its new signing secret. Fails if the subscription exists.",
      footer = {"", "Examples:", "  ottla subscriptions create hook --topic orders --url https://example.com/hook",
          "  ottla subscriptions create hook --topic orders --url https://example.com/hook --secret-file key", "",
          "The broker setting webhook.allowed.destinations must allow the URL."})
  static final class Create extends SharedCommands.Create {
    @Option(names = "--url", required = true, paramLabel = "URL", description = "The URL that receives the records.")
    private String url = "";
    @Option(names = "--secret-file", paramLabel = "FILE",
        description = "A file with the signing secret: whsec_ and the base64 of 24 to 64 bytes. Default: a random "
            + "secret.")
    private @Nullable Path secretFile;
    @Mixin
    private Settings settings = new Settings();

    Create() {
      super(Kind.SUBSCRIPTION);
    }

    @Override
    void addSettings(ObjectNode body) {
      body.put("url", url);
      if (secretFile != null)
        body.put("secret", SecretFile.read(secretFile));
      body.setAll(settings.json(console()));
    }

    @Override
    void printCreated(JsonNode created) {
      // Secrets that the user has supplied are not printed.
      ObjectNode description = created.asObject().deepCopy().without("headers");
      if (secretFile != null) {
        super.printCreated(description.without("secret"));
      } else if (json) {
        super.printCreated(description);
      } else {
        console().printErr("created " + subject() + SHOWN_ONCE);
        console().print(description.path("secret").asString());
      }
    }
  }

  @Command(name = "list", description = "List subscriptions with their state and record counts.",
      footer = {"", "Examples:", "  ottla subscriptions list", "  ottla subscriptions list --json | jq -r '.[].url'",
          "",
          "DEAD is a running total. - means unknown."})
  static final class ListSubscriptions extends SharedCommands.ListAll {
    ListSubscriptions() {
      super(Kind.SUBSCRIPTION, "topic", "state");
    }
  }

  @Command(name = "describe", description = "Show a subscription's state, record counts, last failure and settings.",
      footer = {"", "Examples:", "  ottla subscriptions describe hook",
          "  ottla subscriptions describe hook --json | jq .last_failure"})
  static final class Describe extends SharedCommands.Describe {
    Describe() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "alter", description = "Change the specified settings of a subscription, and keep the others.",
      footer = {"", "Examples:", "  ottla subscriptions alter hook --rate-limit 50 --filter 'value.amount>10'",
          "  ottla subscriptions alter hook --headers-file headers.txt"})
  static final class Alter extends SharedCommands.Alter {
    @Option(names = "--url", paramLabel = "URL", description = "The URL that receives the records.")
    private @Nullable String url;
    @Mixin
    private Settings settings = new Settings();
    @Option(names = "--no-rate-limit", description = "Remove the rate limit.")
    private boolean noRateLimit;
    @Option(names = "--no-headers", description = "Remove all custom request headers.")
    private boolean noHeaders;

    Alter() {
      super(Kind.SUBSCRIPTION);
    }

    @Override
    ObjectNode changes() {
      ObjectNode changes = settings.json(console());
      if (url != null)
        changes.put("url", url);
      if (noRateLimit)
        clear(changes, "rate_limit_per_second", "rate-limit");
      if (noHeaders) {
        if (changes.has("headers"))
          throw new CommandFailure(ExitCode.USAGE, "--headers-file and --no-headers cannot be combined");
        changes.putObject("headers");
      }
      return changes;
    }
  }

  @Command(name = "pause", description = "Stop posting records until the subscription is resumed.",
      footer = {"", "Examples:", "  ottla subscriptions pause hook",
          "  ottla subscriptions pause hook --server broker-1:8081"})
  static final class Pause extends ControlCommands.SetPaused {
    Pause() {
      super(Kind.SUBSCRIPTION, true);
    }
  }

  @Command(name = "resume", description = "Resume a subscription that is paused, or that a 410 response has disabled.",
      footer = {"", "Examples:", "  ottla subscriptions resume hook",
          "  ottla subscriptions resume hook --server broker-1:8081"})
  static final class Resume extends ControlCommands.SetPaused {
    Resume() {
      super(Kind.SUBSCRIPTION, false);
    }
  }

  @Command(name = "records", description = "List the leased, delayed and retrying records, without leasing them.",
      footer = {"", "Examples:", "  ottla subscriptions records hook",
          "  ottla subscriptions records hook --state retrying --json", "",
          "UNTIL is the end of the lease, or the time at which the record is due."})
  static final class Records extends ControlCommands.Records {
    Records() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "cancel", description = "Settle one record without delivering it. It stays in the topic.",
      footer = {"", "Examples:", "  ottla subscriptions cancel hook 0 42",
          "  ottla subscriptions cancel hook 0 42 --server broker-1:8081"})
  static final class Cancel extends ControlCommands.Cancel {
    Cancel() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "due", description = "Make one delayed or retrying record due now.",
      footer = {"", "Examples:", "  ottla subscriptions due hook 0 42",
          "  ottla subscriptions due hook 0 42 --server broker-1:8081"})
  static final class Due extends ControlCommands.Due {
    Due() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "seek", description = "Replay or skip records. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla subscriptions seek hook --to 2026-12-31T08:00:00Z",
          "  ottla subscriptions seek hook --to latest --yes"})
  static final class Seek extends SharedCommands.Seek {
    Seek() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "redrive", description = "Post a subscription's dead records again. Requires a dead-letter topic.",
      footer = {"", "Examples:", "  ottla subscriptions redrive hook", "  ottla subscriptions redrive hook --max 10"})
  static final class Redrive extends SharedCommands.Redrive {
    Redrive() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "rotate-secret", description = "Replace a subscription's signing secret, and print the new secret.",
      footer = {"", "Examples:", "  ottla subscriptions rotate-secret hook",
          "  ottla subscriptions rotate-secret hook --keep-old 0s"})
  static final class RotateSecret extends SharedCommands.Named {
    @Option(names = "--keep-old", paramLabel = "DURATION", converter = Durations.class, defaultValue = "1d",
        description = "How long requests are also signed with the old secret, up to 7d (default: ${DEFAULT-VALUE}).")
    private Duration keepOld = Duration.ZERO;
    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    RotateSecret() {
      super(Kind.SUBSCRIPTION);
    }

    @Override
    public Integer call() {
      JsonNode result = queues().post(address(), "rotate-secret", Json.object().put("keep_old_ms", keepOld.toMillis()));
      if (!json)
        console().printErr("rotated the secret of " + subject() + SHOWN_ONCE);
      console().print(json ? Json.compact(result) : result.path("secret").asString());
      return ExitCode.OK;
    }
  }

  @Command(name = "adopt", description = "Become the owner of a subscription, with whose permissions it posts records.",
      footer = {"", "Examples:", "  ottla subscriptions adopt hook",
          "  ottla subscriptions adopt hook --server broker-1:8081", "",
          "Check the URL with `ottla subscriptions describe` first."})
  static final class Adopt extends SharedCommands.Adopt {
    Adopt() {
      super(Kind.SUBSCRIPTION);
    }
  }

  @Command(name = "delete",
      description = "Delete a subscription, but not its topic. Asks for the name unless --yes is given.",
      footer = {"", "Examples:", "  ottla subscriptions delete hook", "  ottla subscriptions delete hook --yes"})
  static final class Delete extends SharedCommands.Delete {
    Delete() {
      super(Kind.SUBSCRIPTION);
    }
  }
}
