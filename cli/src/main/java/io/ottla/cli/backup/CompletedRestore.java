package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.Console;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Limits a restore from a bucket that has already run to its end. Whatever the cluster lacks by then may have been
 * deleted on purpose, so a repeated run restores only the named topics, or else completes the paused ones.
 */
final class CompletedRestore {
  private CompletedRestore() {
  }

  /** Returns the options of the repeated run, or nothing if it has no work. */
  static Optional<Restore.Options> limit(Console console, ClusterClient client, JsonNode checkpoint,
      Restore.Options options) {
    console.printErr("this cluster has already restored cluster " + checkpoint.path("cluster_id").asString()
        + ", so missing users, API keys, ACLs, quotas, schemas and cluster defaults are not restored again; to restore "
        + "them, add --only-users or --recreate-deleted");
    List<String> topics = options.only().isEmpty() ? paused(console, client, checkpoint, options) : options.only();
    return topics.isEmpty() ? Optional.empty()
        : Optional.of(new Restore.Options(topics, options.replicationFactor(), false, false, options.applyRetention(),
            options.adoptBlocked()));
  }

  private static List<String> paused(Console console, ClusterClient client, JsonNode checkpoint,
      Restore.Options options) {
    Set<String> existing = new Topics(client).list().stream().map(Summary::name).collect(Collectors.toSet());
    List<String> stored = checkpoint.path("topics").valueStream().map(Restore::name).toList();
    List<String> missing = stored.stream().filter(name -> !existing.contains(name)).toList();
    if (!missing.isEmpty()) {
      console.printErr("these missing topics are restored only if you name them with --topic: "
          + String.join(", ", missing));
    }
    TopicRestore settings = new TopicRestore(console, client, checkpoint, options, RestoredSettings::fromBucket);
    return stored.stream().filter(existing::contains).filter(settings::isPaused).toList();
  }
}
