package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.client.Topics.Summary;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Restores the state that belongs to no topic: ACLs, cluster-wide settings, the schema registry and users. */
final class ClusterState {
  /** Cluster-wide settings that can delete records of the topics that inherit them. */
  private static final Pattern DELETES_RECORDS = Pattern.compile("log\\.(retention|cleanup|cleaner)\\..*");
  /** Cluster-wide values that delete or suspend a topic's copy in the bucket, or let a failover lose its records. */
  private static final Set<String> ENDANGERS_RECORDS = Set.of("log.remote.backup.enable=false",
      "remote.log.copy.disable=true", "remote.log.delete.on.disable=true", "remote.recovery.accept.loss=true",
      "unclean.leader.election.enable=true", "unclean.recovery=last-known-leader");
  /** Settings of release 0.4.0 that this version lacks. The backups and checkpoints of upgraded clusters have them. */
  private static final Set<String> REMOVED = Set.of("share.retention.hold.enable", "unnamed.client.retry.order.enable");
  private static final String DEFAULT_REPLICATION_FACTOR = "default.replication.factor";
  private static final String REGISTRY_LIMIT = "schema.registry.max.bytes";

  private final Console console;
  private final ClusterClient client;
  private final Credentials credentials;
  private final Maintenance maintenance;
  private @Nullable ObjectNode pendingUsers;

  ClusterState(Console console, ClusterClient client, Credentials credentials) {
    this.console = console;
    this.client = client;
    this.credentials = credentials;
    this.maintenance = new Maintenance(client);
  }

  /** @param existing the topics that the cluster has, and that this restore has not created */
  void restoreBeforeTopics(JsonNode cluster, StoredRegistry registry, Restore.Options options, List<Summary> existing)
      throws InterruptedException {
    boolean whole = options.only().isEmpty();
    if (includesUsers(cluster, options)) {
      pendingUsers = restoreAcls(cluster, "no topic was restored");
    }
    Map<String, String> defaults = Restore.configs(cluster.path("configs"));
    defaults.keySet().removeIf(name -> isNeverRestored(name) || REMOVED.contains(name)); // older backups have them
    defaults.remove(DefaultMessages.MAX_ID); // it is restored with the schemas
    // A registry may exceed a limit that was lowered later, so only a higher limit is set before the import.
    String lowerLimit = whole && lowersRegistryLimit(defaults) ? defaults.remove(REGISTRY_LIMIT) : null;
    if (whole) {
      restoreDefaults(defaults, options.replicationFactor(), existing.stream().anyMatch(topic -> !topic.internal()));
    }
    registry.restore();
    if (lowerLimit != null) {
      maintenance.alterClusterConfigs(new Changes(Map.of(REGISTRY_LIMIT, lowerLimit), List.of(), false));
    }
  }

  /** Replaces {@link #restoreBeforeTopics} in a restore that leaves the defaults and the registry unchanged. */
  void restoreOnlyAcls(JsonNode cluster, Restore.Options options) throws InterruptedException {
    if (includesUsers(cluster, options)) {
      pendingUsers = restoreAcls(cluster, "nothing was restored");
    }
  }

  /**
   * Restores users and quotas. They come last, so that no restored user can produce to an incomplete topic and no quota
   * throttles the restore.
   */
  void restoreAfterTopics() throws InterruptedException {
    if (pendingUsers != null) {
      restoreUsers(pendingUsers);
    }
  }

  void restoreOnlyUsers(JsonNode cluster) throws InterruptedException {
    if (!cluster.has(StoredCredentials.FIELD)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "the backup has no users");
    }
    restoreUsers(missingUsers(cluster));
  }

  /** Reports the users and ACLs that a restore would create, and fails if it could not create them. */
  void previewUsers(JsonNode cluster, Restore.Options options) throws InterruptedException {
    if (includesUsers(cluster, options)) {
      ObjectNode missing = missingUsers(cluster);
      if (!missing.isEmpty()) {
        credentials.requireWriteAccess();
      }
      console.print("would restore " + StoredCredentials.count(missing));
    }
  }

  private static boolean includesUsers(JsonNode cluster, Restore.Options options) {
    return options.withUsers() && options.only().isEmpty() && cluster.has(StoredCredentials.FIELD);
  }

  /**
   * Restores the ACLs. This must happen before any topic is created, because a topic without ACLs may be accessible to
   * all users.
   *
   * @return all users, API keys, ACLs and quotas of the backup that the cluster did not have
   */
  private ObjectNode restoreAcls(JsonNode cluster, String consequence) throws InterruptedException {
    try {
      ObjectNode missing = missingUsers(cluster);
      if (!missing.isEmpty() && StoredCredentials.acls(missing).isEmpty()) {
        // Check access now, because users are written last, when it is too late to fail cleanly.
        credentials.requireWriteAccess();
      }
      credentials.create(StoredCredentials.acls(missing));
      return missing;
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(), consequence + ", because users and ACLs cannot be "
          + "restored: " + failure.text(),
          (failure.hint().isEmpty() ? "" : failure.hint() + "; ") + "add --without-users to exclude them");
    }
  }

  private ObjectNode missingUsers(JsonNode cluster) throws InterruptedException {
    return StoredCredentials.missing(cluster.path(StoredCredentials.FIELD), credentials.read(client.clusterId()),
        console::printErr);
  }

  private void restoreUsers(ObjectNode missing) throws InterruptedException {
    credentials.create(missing);
    console.print("restored " + StoredCredentials.count(missing));
    StoredCredentials.describeRestored(missing).forEach(console::print);
  }

  private boolean lowersRegistryLimit(Map<String, String> defaults) {
    String limit = defaults.get(REGISTRY_LIMIT);
    return limit != null && maintenance.brokerConfigs(Optional.empty()).valueStream()
        .anyMatch(current -> Restore.name(current).equals(REGISTRY_LIMIT)
            && new StringNode(limit).asLong(Long.MAX_VALUE) < current.path("value").asLong(0));
  }

  /**
   * Restores the cluster-wide defaults. This runs before any topic is created, so that topics inherit the defaults as
   * they did in the source cluster.
   *
   * @param otherTopics whether the cluster already has topics, whose records a changed default must not delete
   */
  private void restoreDefaults(Map<String, String> stored, OptionalInt replicationFactor, boolean otherTopics) {
    Map<String, String> defaults =
        BucketSettings.usable(stored, () -> BucketSettings.hasBucket(client), console::printErr);
    replicationFactor.ifPresent(factor -> defaults.put(DEFAULT_REPLICATION_FACTOR, Integer.toString(factor)));
    if (otherTopics) {
      for (JsonNode current : maintenance.brokerConfigs(Optional.empty())) {
        String name = current.path("name").asString();
        String value = current.path("value").asString();
        String wanted = defaults.getOrDefault(name, value);
        if (!wanted.equals(value)
            && (DELETES_RECORDS.matcher(name).matches() || ENDANGERS_RECORDS.contains(name + "=" + wanted))) {
          console.printErr("the cluster keeps " + name + "=" + value + ", because the backup's value "
              + defaults.remove(name) + " would also apply to the existing topics");
        }
      }
    }
    if (!defaults.isEmpty()) {
      maintenance.alterClusterConfigs(new Changes(defaults, List.of(), false));
    }
  }

  /** A restore leaves these cluster settings unchanged, so that it cannot weaken the target. */
  static boolean isNeverRestored(String setting) {
    return setting.startsWith("logging.level.") || List.of(RestoredSettings.MIN_INSYNC_REPLICAS, "delete.topic.enable",
        "offsets.retention.minutes", "group.consumer.session.timeout.ms", "consumer.instance.timeout.ms")
        .contains(setting);
  }
}
