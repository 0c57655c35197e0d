package io.ottla.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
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

/** Keeps the default Protobuf message of each restored subject, which depends on a cluster setting. */
final class DefaultMessages {
  static final String MAX_ID = "schema.registry.first.message.max.id";

  private final Console console;
  private final Maintenance maintenance;
  private final String maxId;
  private final RegistryCopy restored;
  private final RegistryCopy target;

  /** @param target the cluster's registry before the restore */
  DefaultMessages(Console console, ClusterClient client, JsonNode cluster, RegistryCopy restored, RegistryCopy target) {
    this.console = console;
    this.maintenance = new Maintenance(client);
    // An older backup has no such setting. It gets the value that the upgrade of its cluster would set.
    this.maxId = cluster.path(Backup.READ_ONLY_CONFIGS).path(MAX_ID)
        .asText(cluster.path("configs").path(MAX_ID).asText(Long.toString(restored.nextId() - 1)));
    this.restored = restored;
    this.target = target;
  }

  /** Applies the source's value. Only warns if that would affect existing subjects, or if the user lacks an ACL. */
  void restore() {
    if (!dependsOnSetting(restored)) {
      return;
    }
    try {
      if (maintenance.brokerConfigs(Optional.empty()).valueStream()
          .noneMatch(one -> Restore.name(one).equals(MAX_ID) && !one.path("value").asText().equals(maxId))) {
        return;
      }
      if (dependsOnSetting(target)) {
        warn("it would also apply to the existing subjects");
      } else {
        maintenance.alterClusterConfigs(new Changes(Map.of(MAX_ID, maxId), List.of(), false));
      }
    } catch (CommandFailure failure) {
      if (failure.exitCode() != ExitCode.DENIED) {
        throw failure;
      }
      warn("the cluster has denied the request");
    }
  }

  private static boolean dependsOnSetting(RegistryCopy registry) {
    return registry.subjects().values().stream().anyMatch(subject -> subject.versions().values().stream()
        .filter(version -> version.body().path("schemaType").asText().equals("PROTOBUF")).count() > 1);
  }

  private void warn(String cause) {
    console.printErr("warning: " + MAX_ID + " is not set to " + maxId + ", because " + cause
        + "; a restored subject can have another default Protobuf message than in the source");
  }
}
