package io.ottla.cli.cluster;

import io.ottla.cli.command.Context;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects the local clusters for {@code status}, {@code node} and {@code down}. */
final class LocalOptions {
  @Option(names = "--data-dir", paramLabel = "DIR",
      description = "The cluster's data directory. Default: the directories of `up` and `dev`.")
  private @Nullable Path dataDirectory;

  LocalOptions() {
  }

  LocalOptions(@Nullable Path dataDirectory) {
    this.dataDirectory = dataDirectory;
  }

  /** Returns the cluster in {@code --data-dir}, or else those in the default directories. Fails if there is none. */
  List<LocalCluster> clusters(Context context) {
    List<LocalCluster> clusters = find(context);
    if (clusters.isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND,
          "no local cluster in " + context.defaultClusterDirectory().getParent(),
          "start one with `ottla up`, or specify its directory with `--data-dir DIR`");
    }
    return clusters;
  }

  boolean nothingLocal(Context context) {
    return find(context).isEmpty();
  }

  private List<LocalCluster> find(Context context) {
    return dataDirectory == null ? context.localClusters(null).toList() : List.of(context.localCluster(dataDirectory));
  }
}
