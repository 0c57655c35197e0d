package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.command.Durations;
import io.ottla.cli.command.LeadingDashId;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "restore", description = "Restore the topics of a backup, or a lost cluster from its bucket.",
    footer = {"", "Examples:", "  ottla restore /backups/monday --server http://new-cluster:8082",
        "  ottla restore /backups/monday --topic orders", "  ottla restore /backups/monday --only-users",
        "  ottla restore s3://backups/production --dry-run", "  ottla restore /backups/state-0900 --mirror standby",
        "",
        "From a directory, the topics must not exist in the cluster, and offsets restart at 0. From a bucket, offsets "
            + "are preserved, and you can repeat an interrupted restore.",
        "",
        "Records keep their partition, order, key, headers and timestamp, and consumer groups "
            + "resume at the same records. Each topic keeps its effective settings, even if this cluster has other "
            + "defaults. ACLs are restored first and users last. Those that already exist are reported and left "
            + "unchanged.",
        "",
        "Schemas are imported with their ids before the topics. With --topic, these are the topic's subjects and the "
            + "schemas that its records use. If an id belongs to another schema, nothing is restored.",
        "",
        "Queues and subscriptions deliver only the records that were unsettled. Each subscription is paused and gets a "
            + "new secret, which is printed once. Do not produce to its topic until the restore has finished.",
        "",
        "With --mirror, the topics must already be promoted, and offsets are preserved. The command restores users, "
            + "ACLs, quotas, group settings, topic schemas, queues and subscriptions, and you can repeat it. It leaves "
            + "records, group offsets, topic settings, cluster defaults and the schema registry unchanged. Queues "
            + "deliver the records that they have settled since the backup again."})
public final class RestoreCommand extends ClientCommand {
  /** Exceeds the time after which a broker reports that the request for one object has timed out. */
  private static final Duration DOWNLOAD_TIMEOUT = Duration.ofMinutes(2);

  @Parameters(paramLabel = "DIRECTORY|s3://BUCKET/PREFIX")
  private String source = "";
  @Option(names = "--cluster-id", paramLabel = "ID", preprocessor = LeadingDashId.class,
      description = "The cluster to restore from a bucket. Required if the bucket holds several other clusters.")
  private @Nullable String clusterId;
  @Option(names = "--dry-run", description = "Show what a restore from a bucket would do, and change nothing.")
  private boolean dryRun;
  @Option(names = "--download-timeout", paramLabel = "DURATION", converter = Durations.class,
      description = "How long the download of compacted topics from a bucket may make no progress, before the command "
          + "restores the rest and exits with code 8. Default: 2m.")
  private @Nullable Duration downloadTimeout;
  @Option(names = "--recreate-deleted",
      description = "Repeat a completed restore from a bucket in full. This re-creates the topics, queues, schemas, "
          + "users, API keys and ACLs that were deleted since, and applies the cluster defaults again.")
  private boolean recreateDeleted;
  @Option(names = "--newest-positions",
      description = "Restore the newest group offsets and queue positions from a bucket. Consumers then repeat less "
          + "work, but skip the input whose output was not uploaded.")
  private boolean newestPositions;
  @Option(names = "--mirror", paramLabel = "NAME",
      description = "After a switch to this cluster, restore what this mirror does not copy from a backup of its "
          + "source.")
  private @Nullable String mirror;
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
    boolean fromBucket = source.startsWith("s3://");
    if (!fromBucket && (dryRun || clusterId != null)) {
      throw new IllegalArgumentException("--dry-run and --cluster-id require a source of the form s3://BUCKET/PREFIX");
    }
    if (recreateDeleted && (!fromBucket || onlyUsers || onlyQueues)) {
      throw new IllegalArgumentException(
          "--recreate-deleted requires a bucket, and cannot be combined with --only-users or --only-queues");
    }
    if (newestPositions && (!fromBucket || onlyUsers)) {
      throw new IllegalArgumentException(
          "--newest-positions requires a bucket, and cannot be combined with --only-users");
    }
    if (downloadTimeout != null
        && (!fromBucket || downloadTimeout.isZero() || downloadTimeout.compareTo(Duration.ofDays(1)) > 0)) {
      throw new IllegalArgumentException("--download-timeout must be from 1ms to 24h, and requires a bucket");
    }
    if (dryRun && (onlyUsers || onlyQueues)) {
      throw new IllegalArgumentException("--dry-run cannot be combined with --only-users or --only-queues");
    }
    if (mirror != null && (fromBucket || onlyUsers || applyRetention || replicationFactor != null)) {
      throw new IllegalArgumentException("--mirror requires a directory, and cannot be combined with --only-users, "
          + "--apply-retention or --replication-factor");
    }
    Restore.Options options = new Restore.Options(topics,
        replicationFactor == null ? OptionalInt.empty() : OptionalInt.of(replicationFactor), !withoutUsers,
        !withoutSchemas, applyRetention, adoptBlocked);
    try {
      return fromBucket ? restoreBucket(options) : restoreDirectory(Path.of(source), options);
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "the restore failed: " + e.getMessage());
    }
  }

  private int restoreDirectory(Path directory, Restore.Options options) throws IOException, InterruptedException {
    if (mirror != null) {
      return new MirrorRestore(console(), client(), server.credentials(context()), mirror,
          new BackupDirectory(directory).cluster(), options).restore(onlyQueues);
    }
    Restore restore = new Restore(console(), client(), server.credentials(context()));
    if (onlyUsers) {
      restore.readUsers(directory);
      return ExitCode.OK;
    }
    return onlyQueues ? restore.readQueues(directory, options) : restore.read(directory, options);
  }

  private int restoreBucket(Restore.Options options) throws IOException, InterruptedException {
    ClusterClient client = client();
    BucketCheckpoints checkpoints = new BucketCheckpoints(client, () -> server.checkpointSecrets(context()));
    BucketCheckpoints.Source from = checkpoints.source(source, Optional.ofNullable(clusterId));
    boolean limited = from.restored() && !recreateDeleted && !onlyUsers && !onlyQueues;
    boolean whole = !limited && !onlyQueues && topics.isEmpty();
    JsonNode checkpoint = checkpoints.read(from.clusterId(), whole && !withoutUsers, console());
    Optional<Restore.Options> effective =
        limited ? CompletedRestore.limit(console(), client, checkpoint, options) : Optional.of(options);
    if (effective.isEmpty()) {
      console().print(dryRun ? "would restore 0 topics; nothing was changed" : "restored 0 topics");
      return ExitCode.OK;
    }
    if (!onlyUsers) {
      CoveredPositions.select(checkpoint, newestPositions, console()::printErr);
    }
    BucketRestore restore = new BucketRestore(console(), client, server.credentials(context()), source, checkpoint,
        effective.get(), downloadTimeout == null ? DOWNLOAD_TIMEOUT : downloadTimeout);
    if (onlyUsers) {
      return restore.restoreUsers();
    }
    if (onlyQueues) {
      return restore.restoreQueues();
    }
    if (dryRun) {
      return restore.preview();
    }
    int exitCode = restore.restore();
    if (whole) { // also with exit code 8, because the users are valid again and the operator may now revoke them
      checkpoints.recordCompletion(from);
    }
    return exitCode;
  }
}
