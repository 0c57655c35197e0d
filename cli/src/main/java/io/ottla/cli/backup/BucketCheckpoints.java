package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.SecretBox;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the checkpoints of other clusters through the brokers, which have the credentials of the bucket. */
final class BucketCheckpoints {
  private static final String PATH = "/storage/clusters";
  private static final String CLUSTER_ID = "cluster_id";

  private final ClusterClient client;
  private final Supplier<List<NodeSecret>> secrets;

  /** @param restored whether the source's restore into this cluster has already run to its end */
  record Source(String clusterId, boolean restored) {}

  /** @param secrets returns the secrets that may decrypt the credentials; it is called only if there are any */
  BucketCheckpoints(ClusterClient client, Supplier<List<NodeSecret>> secrets) {
    this.client = client;
    this.secrets = secrets;
  }

  /** Returns the cluster to restore, which is the requested one or else the only other one at the URL. */
  Source source(String url, Optional<String> requested) {
    JsonNode listing = ClusterClient.checked(client.read(PATH, ClusterClient.JSON)).json();
    String selected = select(listing, url, requested);
    return new Source(selected, listing.path("clusters").valueStream()
        .anyMatch(one -> id(one).equals(selected) && one.path("is_restored").asBoolean()));
  }

  /** Records in the cluster's metadata that the restore of a source has run to its end. */
  void recordCompletion(Source source) {
    try {
      ClusterClient
          .checked(client.write("POST", PATH + "/" + ClusterClient.segment(source.clusterId()) + "/restored", ""));
    } catch (CommandFailure failure) {
      throw new CommandFailure(failure.exitCode(), "the restore has ended, but cannot record that: " + failure.text(),
          "run the same command again before you delete any restored topic, user or ACL");
    }
  }

  static String select(JsonNode listing, String url, Optional<String> requested) {
    String brokersUrl = listing.path("url").asString();
    if (!url.replaceFirst("/$", "").equals(brokersUrl)) {
      throw new CommandFailure(ExitCode.CONFLICT, "the brokers read only " + brokersUrl + ", not " + url,
          "start the new cluster with the remote.storage.url of the lost cluster");
    }
    String own = listing.path(CLUSTER_ID).asString();
    List<JsonNode> others = listing.path("clusters").valueStream().filter(one -> !id(one).equals(own)).toList();
    if (requested.map(own::equals).orElse(others.isEmpty() && !listing.path("clusters").isEmpty())) {
      throw new CommandFailure(requested.isPresent() ? ExitCode.CONFLICT : ExitCode.NOT_FOUND,
          requested.isPresent() ? "a cluster cannot be restored into a cluster with the same id, " + own
              : url + " has only checkpoints with this cluster's own id, " + own,
          "if the lost cluster had this id, start a new cluster with another cluster.id, or without one; "
              + "otherwise, check remote.storage.url");
    }
    List<JsonNode> matching = others.stream().filter(one -> requested.map(id(one)::equals).orElse(true)).toList();
    if (matching.size() == 1) {
      return id(matching.getFirst());
    }
    String choices = others.isEmpty() ? "check remote.storage.url"
        : "select one with --cluster-id: " + others.stream()
            .map(one -> id(one) + " (" + one.path("checkpoint_at").asString() + ")").collect(Collectors.joining(", "));
    throw matching.isEmpty()
        ? new CommandFailure(ExitCode.NOT_FOUND,
            url + " has no checkpoint" + requested.map(id -> " of cluster " + id).orElse(""), choices)
        : new CommandFailure(ExitCode.CONFLICT, url + " has the checkpoints of " + matching.size() + " other clusters",
            choices);
  }

  private static String id(JsonNode cluster) {
    return cluster.path(CLUSTER_ID).asString();
  }

  /**
   * Returns a cluster's newest intact checkpoint in the format of {@code cluster.json}.
   *
   * @param withUsers whether to decrypt the users, API keys and SCRAM credentials; ACLs and quotas are always included
   */
  ObjectNode read(String clusterId, boolean withUsers, Console console) {
    ObjectNode cluster = open(
        (ObjectNode) client.get(PATH + "/" + ClusterClient.segment(clusterId) + "/checkpoint").path("checkpoint"),
        withUsers, secrets);
    console.printErr("using the checkpoint of cluster " + clusterId + " from " + cluster.path("begun_at").asString());
    return cluster;
  }

  static ObjectNode open(ObjectNode cluster, boolean withUsers, Supplier<List<NodeSecret>> secrets) {
    String source = "the checkpoint";
    int format = StoredFormat.number(cluster, source);
    if (format != BackupDirectory.FORMAT) {
      throw new CommandFailure(ExitCode.FAILED, "this version does not support the checkpoint's format " + format,
          "restore it with the version that wrote it, or a newer one");
    }
    StoredFormat.requireCheckpoint(cluster, source);
    JsonNode encrypted = cluster.remove("encrypted_credentials");
    if (withUsers && encrypted != null) {
      cluster.withObjectProperty(StoredCredentials.FIELD).setAll(decrypt(encrypted, id(cluster), secrets.get()));
      StoredFormat.requireCredentials(cluster, source);
    }
    return cluster;
  }

  /** @param copies the stored ciphertext, and then those that the broker has encrypted with the brokers' secrets */
  private static ObjectNode decrypt(JsonNode copies, String clusterId, List<NodeSecret> secrets) {
    byte[] plaintext = copies.valueStream()
        .flatMap(copy -> SecretBox.decrypt(secrets, clusterId, copy.asString()).stream()).findFirst()
        .orElseThrow(() -> new CommandFailure(ExitCode.FAILED,
            "nothing was restored, because the checkpoint's users cannot be decrypted",
            (copies.size() > 1 ? "run the command in a controller's container, or set OTTLA_BROKER_SECRET_FILE"
                : "set OTTLA_REMOTE_STORAGE_SECRET_FILE to the remote.storage.secret.file of the lost cluster")
                + "; or add --without-users to exclude them"));
    try {
      return (ObjectNode) Json.parse(plaintext);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
