package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Maintenance;
import io.ottla.cli.client.Maintenance.Changes;
import io.ottla.cli.schemas.RegistryCopy;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import tools.jackson.databind.JsonNode;

/** Keeps the default Protobuf message of each restored subject, which depends on a cluster setting. */
final class DefaultMessages {
  static final String MAX_ID = "schema.registry.first.message.max.id";

  private final Console console;
  private final Maintenance maintenance;
  private final String maxId;
  private final RegistryCopy restored;
  private final RegistryCopy target;
  private boolean mustSet;

  /** @param target the cluster's registry before the restore */
  DefaultMessages(Console console, ClusterClient client, JsonNode cluster, RegistryCopy restored, RegistryCopy target) {
    this.console = console;
    this.maintenance = new Maintenance(client);
    // An older backup has no such setting. It gets the value that the upgrade of its cluster would set.
    this.maxId = cluster.path(Backup.READ_ONLY_CONFIGS).path(MAX_ID)
        .asString(cluster.path("configs").path(MAX_ID).asString(Long.toString(restored.nextId() - 1)));
    this.restored = restored;
    this.target = target;
  }

  /** Decides what {@link #restore} does, and returns false if the value would also apply to existing subjects. */
  boolean check() {
    return attempt(() -> {
      boolean differs = dependsOnSetting(restored) && maintenance.brokerConfigs(Optional.empty()).valueStream()
          .anyMatch(one -> Restore.name(one).equals(MAX_ID) && !one.path("value").asString().equals(maxId));
      if (differs && dependsOnSetting(target)) {
        return report("it would also apply to the existing subjects");
      }
      mustSet = differs;
      return true;
    });
  }

  /** Applies the source's value if {@link #check} has found it safe. Returns false if the user lacks an ACL. */
  boolean restore() {
    return !mustSet || attempt(() -> {
      maintenance.alterClusterConfigs(new Changes(Map.of(MAX_ID, maxId), List.of(), false));
      return true;
    });
  }

  private boolean attempt(BooleanSupplier step) {
    try {
      return step.getAsBoolean();
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.DENIED) {
        throw failure;
      }
      return report("the cluster has denied the request");
    }
  }

  private static boolean dependsOnSetting(RegistryCopy registry) {
    return registry.subjects().values().stream().anyMatch(subject -> subject.versions().values().stream()
        .filter(version -> version.body().path("schemaType").asString().equals("PROTOBUF")).count() > 1);
  }

  private boolean report(String cause) {
    console.printErr(MAX_ID + " is not set to " + maxId + ", because " + cause
        + "; a restored subject can have another default Protobuf message than in the source");
    console.printErr("       let the producers of these subjects name their message, or restore into a new cluster as "
        + "an administrator");
    return false;
  }
}
