package io.ottla.cli.command;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Installation;
import io.ottla.cli.local.LocalCluster;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.NodeSecrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The environment in which a command runs.
 *
 * @param home the source checkout or the unpacked distribution archive that this command belongs to
 * @param java the {@code java} executable that starts nodes
 */
public record Context(Console console, Path home, String java, Map<String, String> environment) {
  public Installation installation() {
    return new Installation(home);
  }

  /**
   * Returns a transport for internal listeners. It uses the node secrets and the certificate that the environment
   * specifies, or else those of the local clusters.
   *
   * @param dataDirectory the directory of a local cluster, or null for the default directories
   */
  public HttpTransport internalTransport(@Nullable Path dataDirectory) {
    List<DataDirectory> dataDirectories = directories(dataDirectory).toList();
    return new HttpTransport(() -> nodeSecrets(dataDirectories), certificate(dataDirectories));
  }

  /** Returns the secrets that can decrypt a checkpoint's credentials: the storage secret and the node secrets. */
  List<NodeSecret> checkpointSecrets(@Nullable Path dataDirectory) {
    String file = nodeSetting("remote.storage.secret.file");
    // A controller's container can have the setting without the file, which only brokers need.
    List<Path> readable = file.isBlank() || !Files.isReadable(Path.of(file)) ? List.of() : List.of(Path.of(file));
    return Stream.of(SecretFile.nodeSecrets(readable), nodeSecrets(directories(dataDirectory).toList()))
        .flatMap(secrets -> secrets.all().stream()).toList();
  }

  private NodeSecrets nodeSecrets(List<DataDirectory> dataDirectories) {
    NodeSecrets named = SecretFile.nodeSecrets(Stream.of("OTTLA_CONTROLLER_SECRET_FILE", "OTTLA_BROKER_SECRET_FILE")
        .map(name -> environment.getOrDefault(name, "")).filter(file -> !file.isBlank()).map(Path::of).toList());
    return named.all().isEmpty()
        ? new NodeSecrets(dataDirectories.stream().flatMap(directory -> directory.secrets().all().stream()).toList(),
            List.of())
        : named;
  }

  /**
   * Returns the certificate that the environment specifies, or else a local cluster's certificate, which is used only
   * for that cluster's nodes. Returns null if there is neither.
   */
  private @Nullable NodeCertificate certificate(List<DataDirectory> dataDirectories) {
    NodeCertificate found = NodeCertificate.of(this::nodeSetting);
    for (int i = 0; found == null && i < dataDirectories.size(); i++) {
      ClusterSpec cluster = loadIfReadable(dataDirectories.get(i));
      found = cluster == null ? null : NodeCertificate.of(name -> cluster.settings().getOrDefault(name, ""),
          cluster.nodes().stream().map(node -> NodeSpec.HOST + ":" + node.internalPort()).collect(Collectors.toSet()));
    }
    return found;
  }

  private static @Nullable ClusterSpec loadIfReadable(DataDirectory directory) {
    try {
      return directory.load().orElse(null);
    } catch (CommandFailure e) {
      return null; // Ignore an unreadable directory, because the command may be meant for another cluster.
    }
  }

  /** Reads a setting from the environment as a node does. Returns an empty string if it is not set. */
  private String nodeSetting(String name) {
    String variable = name.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", "");
    return environment.getOrDefault("OTTLA_" + variable, environment.getOrDefault(variable, ""));
  }

  /** Returns the local clusters in the specified data directory, or in the default directories if it is null. */
  public Stream<LocalCluster> localClusters(@Nullable Path dataDirectory) {
    return directories(dataDirectory)
        .flatMap(directory -> directory.load().map(spec -> new LocalCluster(directory, spec)).stream());
  }

  /** Returns the local cluster in this data directory. Fails if the directory contains no cluster. */
  public LocalCluster localCluster(Path dataDirectory) {
    DataDirectory directory = new DataDirectory(dataDirectory);
    return new LocalCluster(directory, directory.require());
  }

  /**
   * Returns the local cluster to connect to: the one in the specified directory or in {@code OTTLA_DATA_DIR}, or else
   * any that is running. Fails if a named cluster is stopped, because another cluster may be listening on its ports.
   */
  public Optional<LocalCluster> runningCluster(@Nullable Path dataDirectory) {
    Optional<LocalCluster> named = Optional.ofNullable(dataDirectory).or(this::namedDataDirectory)
        .map(this::localCluster);
    if (named.isPresent() && !named.get().isRunning()) {
      throw new CommandFailure(ExitCode.UNREACHABLE,
          "the local cluster in " + named.get().directory().root() + " is not running",
          "start it with `ottla up` or `ottla dev`, or specify the address of another cluster");
    }
    return named.or(() -> localClusters(null).filter(LocalCluster::isRunning).findFirst());
  }

  private Stream<DataDirectory> directories(@Nullable Path dataDirectory) {
    return (dataDirectory == null ? Stream.of(defaultClusterDirectory(), defaultDevDirectory()).distinct()
        : Stream.of(dataDirectory)).map(DataDirectory::new);
  }

  /** Returns the default data directory of {@code up}. */
  public Path defaultClusterDirectory() {
    return namedDataDirectory().orElseGet(() -> installation().state().resolve("cluster"));
  }

  /** Returns the default data directory of {@code dev}. */
  public Path defaultDevDirectory() {
    return namedDataDirectory().orElseGet(() -> installation().state().resolve("dev"));
  }

  /** Returns the directory in {@code OTTLA_DATA_DIR}, if that is set. */
  private Optional<Path> namedDataDirectory() {
    return Optional.ofNullable(environment.get("OTTLA_DATA_DIR")).filter(text -> !text.isBlank()).map(Path::of);
  }
}
