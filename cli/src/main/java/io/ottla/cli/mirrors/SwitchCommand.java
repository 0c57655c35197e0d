package io.ottla.cli.mirrors;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.ArgumentText;
import io.ottla.cli.command.Durations;
import io.ottla.cli.terminal.Confirmation;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The base class of the commands that change which cluster accepts the writes of a topic. */
abstract class SwitchCommand extends MirrorCommand {
  private static final Duration LONGEST_WAIT = Duration.ofHours(1);

  private final String action;
  private final String verb;
  private final String pastTense;

  @ArgGroup(multiplicity = "1")
  private Scope scope = new Scope();
  @Option(names = "--dry-run", description = "Exit with the code of the real command, but change no topic's state.")
  protected boolean dryRun;
  @Option(names = "--max-wait", paramLabel = "DURATION", defaultValue = "30s", converter = Durations.class,
      description = "How long the cluster may take for the switch, at most 1h (default: ${DEFAULT-VALUE}).")
  private Duration maxWait = Duration.ZERO;

  static final class Scope {
    @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "Switch this topic; repeatable.")
    private List<String> topics = new ArrayList<>();
    @Option(names = "--all", required = true, description = "Switch all topics of the mirror.")
    private boolean all;
  }

  SwitchCommand(String action, String verb, String pastTense) {
    this.action = action;
    this.verb = verb;
    this.pastTense = pastTense;
  }

  /** Runs before the request is sent, and may add fields to its body. */
  void prepare(ObjectNode body) {
  }

  final String subject() {
    List<String> topics = topics();
    return (scope.all ? "all topics" : (topics.size() == 1 ? "topic " : "topics ") + String.join(", ", topics))
        + " of mirror " + name;
  }

  private List<String> topics() {
    return scope.topics.stream().distinct().toList();
  }

  @Override
  public final Integer call() {
    if (maxWait.toMillis() < 1 || maxWait.compareTo(LONGEST_WAIT) > 0) {
      throw new IllegalArgumentException("--max-wait must be from 1ms to 1h");
    }
    ObjectNode body = Json.object();
    if (scope.all) {
      body.put("all", true);
    } else {
      topics().forEach(body.putArray("topics")::add);
    }
    body.put("timeout_ms", maxWait.toMillis()).put("dry_run", dryRun);
    prepare(body);
    Reply reply = mirrors().send(name, action, body, maxWait);
    if (!reply.ok() && reply.hasErrorField("obstacles")) {
      SwitchReport report = new SwitchReport(console(), reply.json());
      if (json) {
        console().print(Json.compact(reply.json()));
      } else {
        report.lines().forEach(console()::printErr);
      }
      throw report.failure(verb + " " + subject());
    }
    JsonNode mirror = Mirrors.checked(reply).json();
    print(mirror, summary(mirror.path("report")));
    if (!json) {
      new SwitchReport(console(), mirror.path("report")).lines().forEach(console()::print);
      new MirrorReport(console()).topics(MirrorReport.topicsOf(mirror).stream()
          .filter(topic -> scope.all || scope.topics.contains(topic.path("topic").asString())).toList());
    }
    return ExitCode.OK;
  }

  /** @param report missing in the response of 0.4.0 */
  private String summary(JsonNode report) {
    if (report.has("topics") && report.path("topics").isEmpty()) {
      return "mirror " + name + " has no " + (scope.all ? "" : "such ") + "topic left to " + verb
          + "; no topic was changed";
    }
    long uncopied =
        report.path("left_behind").valueStream().filter(entry -> entry.path("kind").asString().equals("topic")).count();
    String switched = subject() + (uncopied == 0 ? "" : ", except for " + uncopied + " without a copy");
    return dryRun ? "would " + verb + " " + switched + "; nothing was changed" : pastTense + " " + switched;
  }

  @Command(name = "promote", description = "Wait until topics have all records of the source, and make them writable.",
      footer = {"", "Examples:", "  ottla mirrors promote move --all --dry-run",
          "  ottla mirrors promote move --topic orders --max-wait 5m",
          "  ottla mirrors promote move --all --accept group:billing", "",
          "First stop the applications, and block writes in the source with a deny ACL or read.only=true. Afterwards, "
              + "restart the clients with this cluster's addresses. If anything would stay behind, the command prints "
              + "all obstacles and exits with code 4. Remove each one, exclude it from the mirror or accept it, and "
              + "repeat the command. With --all, the mirror also stops selecting topics."})
  static final class Promote extends SwitchCommand {
    @Option(names = "--accept", paramLabel = "KIND:NAME",
        description = "Promote despite this obstacle; repeatable. A trailing * matches any suffix of the name.")
    private List<String> accepted = new ArrayList<>();
    @Option(names = "--accept-missing-tombstones",
        description = "Also promote compacted topics that may keep keys that the source has deleted.")
    private boolean acceptMissingTombstones;

    Promote() {
      super("promote", "promote", "promoted");
    }

    @Override
    void prepare(ObjectNode body) {
      accepted.forEach(id -> body.withArrayProperty("accept").add(ArgumentText.requireDecoded(id)));
      if (acceptMissingTombstones) {
        body.put("accept_missing_tombstones", true);
      }
    }
  }

  @Command(name = "failover", description = "Make topics writable immediately, without contacting the source.",
      footer = {"", "Examples:", "  ottla mirrors failover standby --all --dry-run",
          "  ottla mirrors failover standby --all --yes", "",
          "Records that the mirror has not copied are lost, and their offsets are reused. A transaction can survive in "
              + "only some partitions. The command lists the losses that the mirror knows of. If the source is "
              + "available, use `ottla mirrors promote` instead. With --all, the mirror also stops selecting topics."})
  static final class Failover extends SwitchCommand {
    @Option(names = {"-y", "--yes"}, description = "Do not prompt for confirmation.")
    private boolean yes;

    Failover() {
      super("failover", "fail over", "failed over");
    }

    @Override
    void prepare(ObjectNode body) {
      if (!yes && !dryRun) {
        Confirmation.require(console(), name, "cannot fail over " + subject(), "A failover of " + subject()
            + " loses the records that the mirror has not copied, and reuses their offsets.");
      }
    }
  }

  @Command(name = "attach", description = "Turn existing topics into mirror topics without copying them again.",
      footer = {"", "Examples:", "  ottla mirrors attach back --all --dry-run",
          "  ottla mirrors attach back --topic orders", "",
          "Each topic needs read.only=true and no open transaction, and its last records must match the source's. "
              + "Otherwise the command exits with code 4. If a topic has records that the source lacks, save them with "
              + "`ottla consume`, and delete the topic."})
  static final class Attach extends SwitchCommand {
    Attach() {
      super("attach", "attach", "attached");
    }
  }
}
