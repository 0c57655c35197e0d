package io.ottla.broker.checkpoint;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.checkpoint.CheckpointStore.Loaded;
import io.ottla.broker.checkpoint.CheckpointStore.Name;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.access.Audit;
import io.ottla.common.wire.admin.CompleteRestoreRequest;
import io.ottla.formats.security.NodeSecret;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads checkpoints for a restore. A checkpoint describes every resource of its cluster, so the caller needs ALTER on
 * this cluster, which lets it grant itself any other permission. Thread-safe; methods block.
 */
public final class CheckpointAdmin {
  /** The downloaded bytes and their packed form. */
  private static final int HEAP_PER_BYTE = 3;

  private final AdminFacade admin;
  private final @Nullable Storage storage;

  /** @param brokerSecrets returns the secrets that all nodes currently share */
  public record Storage(String url, CheckpointStore store, CheckpointSecrets secrets,
      Supplier<List<NodeSecret>> brokerSecrets) {}

  /**
   * @param checkpointAt the time of the cluster's newest checkpoint
   * @param restored whether its restore into this cluster has run to its end
   */
  public record StoredCluster(String clusterId, Instant checkpointAt, boolean restored) {}

  /** @param clusterId the id of this cluster */
  public record Clusters(String url, String clusterId, List<StoredCluster> clusters) {}

  /** @param storage null if this broker has no bucket */
  public CheckpointAdmin(AdminFacade admin, @Nullable Storage storage) {
    this.admin = admin;
    this.storage = storage;
  }

  /** Returns the clusters that have checkpoints below this broker's prefix. */
  public Clusters clusters(RequestContext context) {
    AuthorizedAdmin cluster = admin.forClient(context);
    return read(cluster, at -> {
      cluster.requireLatest(); // a restore that misses a completion would undo the deletions since
      Set<String> restored = cluster.image().remote().restoredClusters();
      return new Clusters(at.url(), cluster.clusterId(), at.store().clusterIds().stream()
          .flatMap(id -> at.store().list(id).stream().limit(1)
              .map(newest -> new StoredCluster(id, Instant.ofEpochMilli(newest.timeMs()), restored.contains(id))))
          .toList());
    });
  }

  /** Records that the restore of another cluster has run to its end. */
  public void completeRestore(RequestContext context, String clusterId) {
    AuthorizedAdmin cluster = admin.forClient(context);
    cluster.requireOnCluster(AclOperation.ALTER);
    if (!CheckpointStore.isClusterId(clusterId)) {
      throw ErrorCode.INVALID_REQUEST.exception("The source is not a valid cluster id.");
    }
    cluster.administer(new CompleteRestoreRequest(clusterId));
  }

  /** Returns a cluster's newest intact checkpoint. Its credentials stay encrypted. */
  public ObjectNode newest(RequestContext context, String clusterId, HeldMemory memory) {
    ObjectNode checkpoint = read(admin.forClient(context), at -> newest(at, clusterId, memory));
    if (CheckpointSecrets.hasCredentials(checkpoint)) {
      Audit.credentialsRead(context.caller().host());
    }
    return checkpoint;
  }

  static ObjectNode newest(Storage at, String clusterId, HeldMemory memory) {
    List<Name> names = CheckpointStore.isClusterId(clusterId) ? at.store().list(clusterId) : List.of();
    if (names.isEmpty()) {
      throw ErrorCode.NOT_FOUND.exception(at.url() + " has no checkpoint of cluster " + clusterId + ".");
    }
    long before = memory.bytes();
    List<String> problems = new ArrayList<>();
    Loaded loaded =
        at.store().firstValid(clusterId, names, size -> memory.hold(before + HEAP_PER_BYTE * size), problems::add);
    if (loaded == null) {
      throw ErrorCode.REMOTE_OBJECT_CORRUPT
          .exception("All " + names.size() + " checkpoints of cluster " + clusterId + " are corrupt."
              + (problems.isEmpty() ? "" : " " + problems.getFirst()));
    }
    ArrayNode stale = loaded.json().withArrayProperty(CheckpointJson.STALE);
    names.stream().takeWhile(name -> !name.equals(loaded.name()))
        .forEach(name -> stale.add("The newer checkpoint " + name.key() + " is corrupt, so its changes are lost."));
    problems.forEach(stale::add);
    at.secrets().encryptFor(loaded.json(), at.brokerSecrets().get());
    return loaded.json();
  }

  private <A> A read(AuthorizedAdmin cluster, Function<Storage, A> query) {
    cluster.requireOnCluster(AclOperation.ALTER);
    if (storage == null) {
      throw ErrorCode.INVALID_CONFIG.exception("This broker has no bucket. Set remote.storage.url on all brokers.");
    }
    try {
      return query.apply(storage);
    } catch (BucketException e) {
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("Cannot read the checkpoints. " + e.getMessage());
    }
  }
}
