package io.ottla.broker.restore;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Gap;
import io.ottla.broker.remote.store.ManifestRepair;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.Manifests.Stored;
import io.ottla.broker.remote.store.RemoteProducers;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the manifest that a partition is restored from. Only reads the bucket; thread-safe. */
final class ManifestChooser {
  private static final int MAX_NAMED_GAPS = 10;

  private final Manifests manifests;

  /**
   * The objects of a restored partition.
   *
   * @param key the source's manifest, or null if none is readable. It can list more objects than {@code manifest}.
   * @param intact whether that manifest has needed no repair
   */
  record Choice(@Nullable String key, boolean intact, Manifest manifest, List<Gap> gaps, RestoredLog log) {
    /** Returns the highest leader epoch that the source is known to have used, or -1. */
    int leaderEpoch() {
      return Math.max(manifest.lastEpoch(), key == null ? -1 : nameOf(key).leaderEpoch());
    }
  }

  private record Candidate(Stored stored, boolean intact, List<Gap> gaps) {
    /** Returns the end of the last object that exists. */
    long readableEnd() {
      long end = stored.manifest().endOffset();
      return !gaps.isEmpty() && gaps.getLast().endOffset() == end ? gaps.getLast().baseOffset() : end;
    }
  }

  ManifestChooser(Manifests manifests) {
    this.manifests = manifests;
  }

  /** Returns a partition's objects. Those of an earlier generation than the checkpoint's await deletion. */
  Choice choose(SourceTopic source, int partition) {
    SourceTopic.Log log = source.logs().get(partition);
    boolean copy = source.kind() == RemoteTopic.Kind.COPY;
    List<String> directories = source.origins().stream().map(origin -> directory(origin, partition, copy)).toList();
    // The source raises a tiered log's start without a new manifest, so only the checkpoint knows the deleted records.
    long start = copy ? 0 : log.startOffset();
    List<String> losses = new ArrayList<>();
    Candidate found = newest(directories, source.kind(), log.generation(), start, losses);
    // A source that was itself restored may have been lost before it wrote its first copy.
    boolean inherits = copy && log.endOffset() == 0 && directories.size() > 1;
    for (int i = 1; found == null && inherits && i < directories.size(); i++) {
      found = newest(List.of(directories.get(i)), source.kind(), 0, start, losses);
    }
    if (found == null && inherits) {
      losses.add("the source had not copied the partition yet, and the clusters that it was restored from have no copy "
          + "either, so the partition is empty");
    }
    Manifest manifest = found == null ? Manifest.empty(start) : found.stored().manifest();
    List<Gap> gaps = found == null ? List.of() : found.gaps();
    boolean intact = found != null && found.intact();
    // An older copy cannot be continued, because compaction may have removed the tombstones for its values.
    if (manifest.endOffset() < log.endOffset() && (found == null || !copy)) {
      Manifest listed = found == null ? Manifest.empty(log.startOffset()) : manifest;
      Manifest extended =
          new ManifestRepair(manifests, directories, source.kind(), log.generation()).extend(listed, log.endOffset());
      if (extended.endOffset() > listed.endOffset()) {
        losses.add("the newest manifest is lost, so the restore has rebuilt it from the objects below offset "
            + extended.endOffset() + ", and omits any later upload");
        manifest = extended;
        gaps = Gap.findAll(manifests, extended);
        intact = false;
      }
    }
    losses.addAll(describeGaps(gaps, source.kind()));
    return new Choice(found == null ? null : found.stored().key(), intact, manifest, gaps,
        describe(manifest, manifest.endOffset(), source.kind(), log, losses));
  }

  /**
   * Returns the newest readable manifest, unless a complete one has all of its remaining records. A complete copy is
   * always preferred, because it is a consistent table.
   */
  private @Nullable Candidate newest(List<String> directories, RemoteTopic.Kind kind, long generation, long start,
      List<String> losses) {
    NavigableSet<Name> skipped = new TreeSet<>(Name.OLDEST_FIRST);
    Candidate complete = newestComplete(directories.getFirst(), generation, start, skipped);
    if (complete != null && kind == RemoteTopic.Kind.COPY) {
      return complete;
    }
    NavigableSet<Name> newer = complete == null ? skipped : skipped.tailSet(nameOf(complete.stored().key()), false);
    for (Name name : newer.descendingSet()) {
      Manifest readable = Manifests.unlessLost(() -> manifests.load(name.key()));
      if (readable != null) {
        Manifest repaired =
            new ManifestRepair(manifests, directories, kind, name.generation()).withoutLostPages(readable, start);
        Candidate partial = new Candidate(new Stored(name.key(), repaired), false, Gap.findAll(manifests, repaired));
        return complete != null && complete.readableEnd() >= partial.readableEnd() ? complete : partial;
      }
    }
    if (complete == null && !skipped.isEmpty()) {
      losses.add("the manifest " + skipped.getLast().key() + " is corrupt");
    }
    return complete;
  }

  private @Nullable Candidate newestComplete(String directory, long generation, long start, Set<Name> skipped) {
    try {
      Stored stored = manifests.findNewest(directory, name -> name.generation() >= generation, start,
          (key, _) -> skipped.add(nameOf(key)));
      return stored == null ? null : new Candidate(stored, true, List.of());
    } catch (BucketException e) {
      if (!Manifests.isLost(e)) {
        throw e;
      }
      return null;
    }
  }

  /** Describes the restored part of a log, after which this cluster may have uploaded its own records. */
  RestoredLog restoredPart(RemoteLog log, String ownClusterId, SourceTopic.Log source) {
    Manifest manifest = (log.manifest() == null ? Manifest.empty(0) : manifests.load(log.manifest()))
        .startingAt(log.startOffset(), manifests::page);
    long end = log.startOffset();
    for (RemoteObject object : manifests.objects(manifest, 0)) {
      if (object.key().startsWith(ownClusterId + "/")) {
        break;
      }
      end = object.endOffset();
    }
    List<Gap> gaps = Gap.findAll(manifests, manifest.endingAtOrBefore(end, manifests::page));
    return describe(manifest, end, RemoteTopic.Kind.TIERED, source, describeGaps(gaps, RemoteTopic.Kind.TIERED));
  }

  private RestoredLog describe(Manifest manifest, long end, RemoteTopic.Kind kind, SourceTopic.Log source,
      List<String> otherLosses) {
    List<String> losses = new ArrayList<>(otherLosses);
    if (end < source.endOffset()) {
      losses.add("the source had uploaded the records below offset " + source.endOffset()
          + ", but the restore has found only those below " + end);
    }
    Iterator<RemoteObject> objects = manifests.objects(manifest, 0).iterator();
    RemoteObject last = kind == RemoteTopic.Kind.TIERED && end > manifest.startOffset()
        ? manifest.objectAt(end - 1, manifests::page)
        : null;
    return new RestoredLog(manifest.startOffset(), end, manifest.bytes(),
        objects.hasNext() ? objects.next().maxTimestamp() : null, losses.isEmpty() ? null : String.join("; ", losses),
        last != null && RemoteProducers.mayHaveTransactions(manifests.bucket(), last));
  }

  private static List<String> describeGaps(List<Gap> gaps, RemoteTopic.Kind kind) {
    if (gaps.isEmpty()) {
      return List.of();
    }
    String ranges = gaps.stream().limit(MAX_NAMED_GAPS).map(gap -> gap.baseOffset() + " to " + (gap.endOffset() - 1))
        .collect(Collectors.joining(", "));
    String more = gaps.size() <= MAX_NAMED_GAPS ? ""
        : " and " + (gaps.size() - MAX_NAMED_GAPS) + " more ranges below " + gaps.getLast().endOffset();
    String example = gaps.stream().map(Gap::key).filter(key -> !ManifestRepair.isPlaceholder(key)).findFirst()
        .map(key -> " (such as " + key + ")").orElse("");
    return List.of("the objects of the offsets " + ranges + more + " are missing or corrupt" + example
        + (kind == RemoteTopic.Kind.COPY ? ", so the keys of those records are absent or have earlier values"
            : ", so reads of those offsets fail with error code 50002"));
  }

  private static Name nameOf(String manifestKey) {
    return ObjectKeys.require(manifestKey, ObjectKeys.Type.MANIFEST);
  }

  private static String directory(RemoteOrigin origin, int partition, boolean copy) {
    TopicIdPartition id = new TopicIdPartition(origin.topicId(), partition);
    return copy ? ObjectKeys.copyDirectory(origin.clusterId(), id) : ObjectKeys.directory(origin.clusterId(), id);
  }
}
