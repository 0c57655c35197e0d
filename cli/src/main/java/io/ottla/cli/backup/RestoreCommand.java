package io.ottla.cli.backup;

import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "restore", description = "Restore the topics of a backup. The topics must not exist in the cluster.",
    footer = {"", "Examples:", "  ottla restore /backups/monday --server http://new-cluster:8082",
        "  ottla restore /backups/monday --topic orders", "  ottla restore /backups/monday --only-users", "",
        "Records keep their partition, order, key, headers and timestamp. Offsets restart at 0, and consumer groups "
            + "resume at the same records. Each topic keeps its effective settings, even if this cluster has other "
            + "defaults. ACLs are restored first and users last. Those that already exist are reported and left "
            + "unchanged.",
        "",
        "Schemas are imported with their ids before the topics. With --topic, these are the topic's subjects and the "
            + "schemas that its records use. If an id belongs to another schema, nothing is restored.",
        "",
        "Queues and subscriptions deliver only the records that were unsettled. Each subscription is paused and gets a "
            + "new secret, which is printed once. Do not produce to its topic until the restore has finished."})
public final class RestoreCommand extends ClientCommand {
  @Parameters(paramLabel = "DIRECTORY")
  private Path directory = Path.of("");
  @Option(names = "--topic", paramLabel = "TOPIC", description = "Restore only this topic; repeatable.")
  private List<String> topics = new ArrayList<>();
  @Option(names = {"--replication-factor",
      "--rf"}, paramLabel = "N",
      description = "The replication factor for all topics. Default: each topic's original factor.")
  private @Nullable Integer replicationFactor;
  @Option(names = "--apply-retention",
      description = "Give each topic its original retention limits even if they delete restored records immediately. "
          + "By default, such a limit is raised and reported.")
  private boolean applyRetention;
  @Option(names = "--without-users", description = "Exclude users, API keys, ACLs and quotas.")
  private boolean withoutUsers;
  @Option(names = "--without-schemas",
      description = "Exclude the schema registry. Restored records are then decoded with this cluster's schemas.")
  private boolean withoutSchemas;
  @Option(names = "--only-users", description = "Restore only users, API keys, ACLs and quotas.")
  private boolean onlyUsers;
  @Option(names = "--only-queues",
      description = "Restore only the missing queues and subscriptions of topics that were restored from this backup, "
          + "and the missing settings of groups. Then enable the retention and compaction of those topics.")
  private boolean onlyQueues;
  @Option(names = "--adopt-blocked",
      description = "Also restore the queues and subscriptions whose owner lacked a permission at the time of the "
          + "backup. They then run with your permissions.")
  private boolean adoptBlocked;

  @Override
  public Integer call() throws InterruptedException {
    if (onlyUsers && (withoutUsers || !topics.isEmpty())) {
      throw new IllegalArgumentException("--only-users cannot be combined with --topic or --without-users");
    }
    if (onlyUsers && (onlyQueues || adoptBlocked)) {
      throw new IllegalArgumentException("--only-users cannot be combined with --only-queues or --adopt-blocked");
    }
    Restore restore = new Restore(console(), client(), server.credentials(context()));
    try {
      if (onlyUsers) {
        restore.readUsers(directory);
        return ExitCode.OK;
      }
      Restore.Options options = new Restore.Options(topics,
          replicationFactor == null ? OptionalInt.empty() : OptionalInt.of(replicationFactor), !withoutUsers,
          !withoutSchemas, applyRetention, adoptBlocked);
      return onlyQueues ? restore.readQueues(directory, options) : restore.read(directory, options);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "the restore failed: " + e.getMessage());
    }
  }
}
