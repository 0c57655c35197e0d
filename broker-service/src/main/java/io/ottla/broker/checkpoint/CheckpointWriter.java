package io.ottla.broker.checkpoint;

import io.ottla.broker.checkpoint.CheckpointStore.Loaded;
import io.ottla.broker.checkpoint.CheckpointStore.Name;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.Hmac;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes a checkpoint if the cluster's state differs from the newest one in the bucket. Not thread-safe.
 *
 * <p>Several brokers may write concurrently. A writer takes its image before it queries the coordinators, so the
 * checkpoint with the highest metadata index has no offsets from before that index was committed.
 */
public final class CheckpointWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);
  /** The format of a backup's {@code cluster.json}. */
  private static final int FORMAT = 2;
  private static final String DIGEST = "state_digest";
  private static final String LINEAGE = "lineage";
  private static final int LINEAGE_TOPICS = 1_000;
  private static final Duration METADATA_WAIT = Duration.ofSeconds(5);

  private final CheckpointStore store;
  private final BrokerView view;
  private final StateSource source;
  private final CheckpointSecrets secrets;
  private final long maxProgressBytes;
  private final MemoryBudget budget;
  /** The newest checkpoint that is known to be intact and to belong to this cluster. */
  private @Nullable Known known;

  /** @param currentMs the last time at which the checkpoint is known to have had the cluster's state */
  private record Known(Name name, String digest, Coverage coverage, @Nullable TransactionCheck transactions,
      long currentMs) {}

  /**
   * @param index the bucket has a checkpoint with the metadata as of this index
   * @param complete whether every coordinator has responded
   * @param problems names the offsets and positions that are outdated or missing
   * @param coverage null if another broker has written a later checkpoint
   */
  record Result(long index, boolean complete, List<String> problems, @Nullable Coverage coverage) {}

  /** @param maxProgressBytes limits the group offsets and unsettled records, which the metadata's limits do not */
  public CheckpointWriter(CheckpointStore store, BrokerView view, StateSource source, CheckpointSecrets secrets,
      long maxProgressBytes, MemoryBudget budget) {
    this.store = store;
    this.view = view;
    this.source = source;
    this.secrets = secrets;
    this.maxProgressBytes = maxProgressBytes;
    this.budget = budget;
  }

  /** Returns the metadata index of the newest checkpoint, which any broker may have written, or -1. */
  long newestIndex() throws InterruptedException {
    try (CheckpointMemory memory = new CheckpointMemory(budget)) {
      Known newest = newest(store.listOwn(view.clusterId()), memory);
      return newest == null ? -1 : newest.name().index();
    }
  }

  Result write(boolean awaitTransactions) throws InterruptedException {
    try (CheckpointMemory memory = new CheckpointMemory(budget)) {
      return write(awaitTransactions, memory);
    }
  }

  private Result write(boolean awaitTransactions, CheckpointMemory memory) throws InterruptedException {
    String clusterId = view.clusterId();
    MetadataImage image = view.image();
    long begunMs = view.recordTimeMs();
    Progress progress = new Progress(source, image, view::image, maxProgressBytes, memory);
    progress.read(awaitTransactions);
    List<Name> names = store.listOwn(clusterId);
    Known newest = newest(names, memory);
    boolean complete = progress.isComplete();
    if (!complete) {
      Loaded previous = store.firstValid(clusterId, names, memory::growFor);
      progress.completeFrom(previous == null ? CheckpointJson.object() : previous.json());
    }
    if (newest != null && (newest.name().index() > image.index()
        || (!awaitTransactions && isConcurrent(newest.name(), image.index(), begunMs)))) {
      // Another broker has written a checkpoint that began later.
      return new Result(image.index(), complete, progress.problems(), null);
    }
    Coverage coverage = coverage(newest, progress.digest(), begunMs);
    TransactionCheck transactions = image.level() < MetadataLevel.RELEASE_0_5 ? null
        : TransactionCheck.assumed(image, newest == null ? null : newest.transactions());
    boolean awaitsUploads =
        !coverage.pending().isEmpty() || (transactions != null && !transactions.incompleteTopics().isEmpty());
    // An older image could lack an output topic, or name a deposed leader whose high watermark is too low.
    if (awaitsUploads && view.catchUp(METADATA_WAIT)) {
      UploadBacklog backlog = UploadBacklog.read(source, image, view.image());
      coverage = coverage.updatedWith(backlog);
      // An unavailable coordinator's groups can lack the offsets of an uploaded transaction.
      if (transactions != null && complete) {
        transactions = transactions.updatedWith(backlog, image);
      }
    }
    ObjectNode checkpoint = state(clusterId, image, progress);
    if (transactions != null) {
      transactions.addTo(checkpoint);
    }
    String digest = Hmac.digest(WireJson.write(checkpoint));
    if (newest != null && newest.digest().equals(digest) && newest.coverage().equals(coverage)) {
      known = complete ? new Known(newest.name(), digest, coverage, transactions, begunMs) : newest;
    } else {
      AtomicLong loadedBytes = new AtomicLong();
      coverage = new CoveredSections(names,
          some -> store.firstValid(clusterId, some, size -> memory.growFor(loadedBytes.addAndGet(size))),
          maxProgressBytes).addTo(checkpoint, image, coverage);
      // A slow clock must not place this checkpoint before an older one with the same index.
      long timeMs = names.stream().filter(name -> name.index() == image.index()).mapToLong(name -> name.timeMs() + 1)
          .reduce(begunMs, Math::max);
      checkpoint.put(DIGEST, digest).put("metadata_index", image.index())
          .put("begun_at", Instant.ofEpochMilli(begunMs).toString());
      secrets.addEncrypted(checkpoint, image.security());
      Name written = store.put(clusterId, image.index(), timeMs, checkpoint);
      known = new Known(written, digest, coverage, transactions, begunMs);
      // A recovery may have lost topics that only the older checkpoints have.
      if (!QuorumRecovery.inProgress(image)) {
        prune(written, names, coverage);
      }
    }
    return new Result(image.index(), complete, progress.problems(), coverage);
  }

  /** Adds a cut if the positions have changed. */
  private static Coverage coverage(@Nullable Known newest, String positions, long begunMs) {
    if (newest == null) {
      return Coverage.NONE.followedBy(positions, begunMs, "", 0);
    }
    return newest.coverage().digest().equals(positions) ? newest.coverage()
        : newest.coverage().followedBy(positions, begunMs, newest.name().key(), newest.currentMs());
  }

  /** A slow periodic write must not replace the offsets of a sync that another broker has completed meanwhile. */
  private boolean isConcurrent(Name other, long index, long begunMs) {
    return other.index() == index && other.timeMs() > begunMs && other.timeMs() <= view.recordTimeMs();
  }

  private ObjectNode state(String clusterId, MetadataImage image, Progress progress) {
    ObjectNode checkpoint = CheckpointJson.object().put("format", FORMAT).put("cluster_id", clusterId);
    Stream.concat(directoryIds(image), image.topics().stream().map(TopicImage::id).limit(LINEAGE_TOPICS))
        .map(UUID::toString).forEach(checkpoint.putArray(LINEAGE)::add);
    MetadataSections.addTo(checkpoint, image);
    if (image.registry().revision() > 0) {
      checkpoint.set(CheckpointJson.REGISTRY, CheckpointJson.pack(source.registry(image)));
    }
    progress.addTo(checkpoint);
    secrets.addPlain(checkpoint, image.security());
    return checkpoint;
  }

  private void prune(Name written, List<Name> others, Coverage coverage) {
    try {
      store.prune(written, others.stream().filter(name -> !coverage.needs(name.key())).toList());
    } catch (BucketException e) {
      LOG.warn("event=cluster_checkpoint_prune_failed error=\"{}\"", e.getMessage());
    }
  }

  /** Returns the newest intact checkpoint, and throws if another cluster with the same id has written it. */
  private @Nullable Known newest(List<Name> names, CheckpointMemory memory) throws InterruptedException {
    if (known != null && !names.isEmpty() && names.getFirst().equals(known.name())) {
      return known;
    }
    Loaded loaded = store.firstValid(view.clusterId(), names, memory::growFor);
    if (loaded != null && !isOwn(loaded, view.image())) {
      // This broker may only be behind the checkpoint's writer.
      if (!view.catchUp(METADATA_WAIT)) {
        throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("Cannot check whether the checkpoint " + loaded.name().key()
            + " belongs to this cluster, because no controller responds.");
      }
      if (!isOwn(loaded, view.image())) {
        throw ErrorCode.INVALID_CLUSTER_ID.exception("The bucket has the checkpoints of another cluster with the id "
            + view.clusterId() + ", so this cluster writes no checkpoints and starts no uploads. To restore that "
            + "cluster, start a new one with another cluster.id, or without one. To discard it, delete "
            + CheckpointStore.directory(view.clusterId()) + " in the bucket.");
      }
    }
    known = loaded == null ? null
        : new Known(loaded.name(), loaded.json().path(DIGEST).asString(), Coverage.of(loaded.json()),
            TransactionCheck.of(loaded.json()), loaded.name().timeMs());
    return known;
  }

  /**
   * An operator can give a new cluster the id of a lost one, but the ids of log directories and topics are random. A
   * checkpoint therefore belongs to this cluster if the cluster still has any of those in its lineage.
   */
  private static boolean isOwn(Loaded checkpoint, MetadataImage image) {
    Set<String> own = Stream.concat(directoryIds(image), image.topicIdsByName().values().stream()).map(UUID::toString)
        .collect(Collectors.toSet());
    return checkpoint.name().index() <= image.index()
        && checkpoint.json().path(LINEAGE).valueStream().map(JsonNode::asString).anyMatch(own::contains);
  }

  private static Stream<UUID> directoryIds(MetadataImage image) {
    return image.brokers().values().stream().flatMap(broker -> broker.directoryIds().stream());
  }
}
