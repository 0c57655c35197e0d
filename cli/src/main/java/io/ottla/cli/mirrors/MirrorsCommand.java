package io.ottla.cli.mirrors;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.client.Reply;
import io.ottla.cli.command.ClientCommand;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "mirrors",
    description = "Copy topics from Kafka or Ottla with identical offsets, and switch to this cluster.",
    subcommands = {MirrorsCommand.Create.class, MirrorsCommand.Alter.class, MirrorsCommand.ListAll.class,
        MirrorsCommand.Describe.class, MirrorsCommand.Delete.class, MirrorsCommand.Pause.class,
        MirrorsCommand.Resume.class, SwitchCommand.Promote.class, SwitchCommand.Failover.class,
        SwitchCommand.Attach.class, VerifyCommand.class, ImportAclsCommand.class},
    footer = {"", "Examples:", "  ottla mirrors create move --source old --topic orders --topic 'shop.*'",
        "  ottla mirrors describe move --watch", "  ottla mirrors promote move --all"})
public final class MirrorsCommand extends CommandGroup {
  private static final int CREATED = 201;
  private static final String SOURCE = "The source, which every broker reads from the file NAME.properties in its "
      + "mirror.sources.dir.";

  @Command(name = "create", description = "Create a mirror, which starts to copy the selected topics.",
      footer = {"", "Examples:", "  ottla mirrors create move --source old --topic orders --topic 'shop.*'",
          "  ottla mirrors create standby --source main --topic '*' --exclude-group 'test-*'", "",
          "A trailing * matches any suffix. Without --group, the mirror copies the offsets of all groups. Without "
              + "--topic, it copies nothing yet, so that you can import the source's ACLs first. If the mirror exists, "
              + "the command changes nothing and exits with code 4."})
  static final class Create extends MirrorCommand {
    @Option(names = "--source", paramLabel = "NAME", required = true, description = SOURCE)
    private String source = "";
    @Mixin
    private PatternOptions patterns = new PatternOptions();

    @Override
    public Integer call() {
      ObjectNode settings = Json.object().put("source", source);
      settings.putArray("topics");
      settings.setAll(patterns.given());
      Mirrors mirrors = mirrors();
      if (mirrors.find(name).isPresent()) {
        throw new CommandFailure(ExitCode.CONFLICT, "mirror " + name + " already exists",
            Mirrors.command("alter", name) + " changes its settings");
      }
      Reply reply = mirrors.put(name, settings);
      if (reply.status() != CREATED) {
        throw new CommandFailure(ExitCode.CONFLICT,
            "another client created mirror " + name + " at the same time, and this command has replaced its settings",
            Mirrors.command("describe", name) + " shows them");
      }
      print(reply.json(), "created mirror " + name);
      if (settings.path("topics").isEmpty()) {
        console().printErr("the mirror copies nothing yet; to select topics, run " + Mirrors.command("alter", name)
            + " with --topic");
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "alter", description = "Change a mirror's source or patterns.",
      footer = {"", "Examples:", "  ottla mirrors alter move --topic orders --topic payments",
          "  ottla mirrors alter move --clear exclude-group", "",
          "Each option replaces its whole list, and the other settings stay. A mirror topic that is no longer selected "
              + "is still copied."})
  static final class Alter extends MirrorCommand {
    @Option(names = "--source", paramLabel = "NAME", description = SOURCE + " It must be the same cluster as before.")
    private @Nullable String source;
    @Mixin
    private PatternOptions patterns = new PatternOptions();
    @Option(names = "--clear", paramLabel = "OPTION",
        description = "Empty the list of topic, exclude-topic, group or exclude-group; repeatable.")
    private List<String> cleared = new ArrayList<>();

    @Override
    public Integer call() {
      ObjectNode changes = patterns.changes(cleared);
      if (source != null) {
        changes.put("source", source);
      }
      if (changes.isEmpty()) {
        throw new IllegalArgumentException(
            "specify at least one of --source, --topic, --exclude-topic, --group, --exclude-group and --clear");
      }
      Mirrors mirrors = mirrors();
      JsonNode current = mirrors.describe(name);
      ObjectNode settings = Json.object().set("source", current.path("source"));
      PatternOptions.FIELDS.stream().filter(current::has).forEach(field -> settings.set(field, current.get(field)));
      settings.setAll(changes);
      Reply reply = mirrors.put(name, settings);
      if (reply.status() == CREATED) {
        console().printErr("warning: another client deleted mirror " + name + " at the same time, and this command "
            + "has created it again");
      }
      print(reply.json(), "altered mirror " + name);
      return ExitCode.OK;
    }
  }

  @Command(name = "list", description = "List mirrors with their state, topic counts and total lag.",
      footer = {"", "Examples:", "  ottla mirrors list", "  ottla mirrors list --json"})
  static final class ListAll extends ClientCommand {
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    @Override
    public Integer call() {
      JsonNode all = new Mirrors(client()).list();
      if (json) {
        console().print(Json.compact(all));
      } else {
        new MirrorReport(console()).list(all);
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "describe", description = "Show a mirror's settings, and the state and lag of its topics.",
      footer = {"", "Examples:", "  ottla mirrors describe move", "  ottla mirrors describe move --topic orders",
          "  ottla mirrors describe move --watch", "",
          "A topic has caught up when its lag is 0, or when it waits only for open transactions and these keep "
              + "ending. With --watch, the exit code is 4 if the mirror cannot catch up, because it is paused, a "
              + "topic has failed, or no topic is copied."})
  static final class Describe extends MirrorCommand {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Show the partitions of this topic.")
    private @Nullable String topic;
    @Option(names = "--watch",
        description = "Show the progress and the estimated time left, and wait until the topics have caught up.")
    private boolean watch;
    @Option(names = "--interval", paramLabel = "DURATION", converter = Durations.class,
        description = "How often --watch reads the lag. Default: 1s.")
    private @Nullable Duration interval;

    @Override
    public Integer call() throws InterruptedException {
      if (interval != null && (!watch || interval.isZero())) {
        throw new IllegalArgumentException("--interval must be at least 1ms, and requires --watch");
      }
      Mirrors mirrors = mirrors();
      JsonNode mirror = watch
          ? new LagWatch(console(), mirrors, name, topic).await(interval == null ? INTERVAL : interval,
              server.timeout())
          : mirrors.describe(name);
      JsonNode described = topic == null ? mirror : mirrors.topic(name, topic);
      if (json) {
        console().print(Json.compact(described));
      } else if (topic == null) {
        new MirrorReport(console()).mirror(mirror);
      } else {
        new MirrorReport(console()).partitions(mirror, described);
      }
      return ExitCode.OK;
    }
  }

  @Command(name = "delete", description = "Delete a mirror. Its promoted topics are kept.",
      footer = {"", "Examples:", "  ottla mirrors delete move", "  ottla mirrors delete move --json", "",
          "While the mirror has mirror topics, the command exits with code 4. Promote them, fail them over or delete "
              + "them first."})
  static final class Delete extends MirrorCommand {
    @Override
    public Integer call() {
      mirrors().delete(name);
      print(Json.object().put("name", name).put("deleted", true), "deleted mirror " + name);
      return ExitCode.OK;
    }
  }

  @Command(name = "pause", description = "Stop copying records, settings and group offsets. The topics stay readable.",
      footer = {"", "Examples:", "  ottla mirrors pause move", "  ottla mirrors pause move --json"})
  static final class Pause extends MirrorCommand {
    @Override
    public Integer call() {
      print(mirrors().post(name, "pause", "", Duration.ZERO), "paused mirror " + name);
      return ExitCode.OK;
    }
  }

  @Command(name = "resume", description = "Resume a paused mirror.",
      footer = {"", "Examples:", "  ottla mirrors resume move", "  ottla mirrors resume move --json"})
  static final class Resume extends MirrorCommand {
    @Override
    public Integer call() {
      print(mirrors().post(name, "resume", "", Duration.ZERO), "resumed mirror " + name);
      return ExitCode.OK;
    }
  }
}
