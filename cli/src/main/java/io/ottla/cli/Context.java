package io.ottla.cli;

import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.local.ClusterSpec;
import io.ottla.cli.local.DataDirectory;
import io.ottla.cli.local.Installation;
import io.ottla.cli.local.NodeSpec;
import io.ottla.cli.security.NodeCertificate;
import io.ottla.cli.security.SecretFile;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.formats.security.NodeSecrets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a command knows of the world around it.
 *
 * @param home  the checkout or the unpacked archive that this command belongs to
 * @param java  the {@code java} executable that starts nodes
 */
public record Context(Console console, Path home, String java, Map<String, String> environment) {
  /** What is installed there, and where it keeps things. */
  public Installation installation() {
    return new Installation(home);
  }

  /**
   * Calls what nodes serve only to each other, with the secrets and the certificate that the environment names, else
   * with those of local clusters.
   *
   * @param dataDirectory the local cluster that is meant; null for those that run by default
   */
  HttpTransport internalCalls(@Nullable Path dataDirectory) {
    List<DataDirectory> places = (dataDirectory == null
        ? Stream.of(defaultClusterDirectory(), defaultDevDirectory())
        : Stream.of(dataDirectory)).map(DataDirectory::new).toList();
    return new HttpTransport(() -> {
      NodeSecrets named = SecretFile.nodeSecrets(Stream.of("OTTLA_CONTROLLER_SECRET_FILE", "OTTLA_BROKER_SECRET_FILE")
          .map(name -> environment.getOrDefault(name, "")).filter(file -> !file.isBlank()).map(Path::of).toList());
      return named.all().isEmpty()
          ? new NodeSecrets(places.stream().flatMap(place -> place.secrets().all().stream()).toList(), List.of())
          : named;
    }, certificate(places));
  }

  /** Of the nodes that the environment means, else of local clusters, for their nodes only. */
  private @Nullable NodeCertificate certificate(List<DataDirectory> places) {
    NodeCertificate found = NodeCertificate.of(this::nodeSetting);
    for (int i = 0; found == null && i < places.size(); i++) {
      ClusterSpec cluster = known(places.get(i));
      found = cluster == null ? null : NodeCertificate.of(name -> cluster.settings().getOrDefault(name, ""),
          cluster.nodes().stream().map(node -> NodeSpec.HOST + ":" + node.internalPort()).collect(Collectors.toSet()));
    }
    return found;
  }

  private static @Nullable ClusterSpec known(DataDirectory place) {
    try {
      return place.load().orElse(null);
    } catch (CommandFailure e) {
      return null; // another cluster may be meant
    }
  }

  /** As a node would find it in the environment; empty when it is not there. */
  private String nodeSetting(String name) {
    String variable = name.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", "");
    return environment.getOrDefault("OTTLA_" + variable, environment.getOrDefault(variable, ""));
  }

  /** Where {@code up} keeps its cluster unless told otherwise. */
  public Path defaultClusterDirectory() {
    String chosen = environment.get("OTTLA_DATA_DIR");
    return chosen == null ? installation().state().resolve("cluster") : Path.of(chosen);
  }

  /** Where {@code dev} keeps its node unless told otherwise. */
  public Path defaultDevDirectory() {
    String chosen = environment.get("OTTLA_DATA_DIR");
    return chosen == null ? installation().state().resolve("dev") : Path.of(chosen);
  }
}
