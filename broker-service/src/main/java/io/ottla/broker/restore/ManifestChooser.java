package io.ottla.broker.restore;

import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.Manifests.Stored;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteOrigin;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Chooses the manifest that a partition is restored from. Only reads the bucket; thread-safe. */
final class ManifestChooser {
  private final Manifests manifests;

  /** @param key the source's manifest, or null if it has none. It can list more objects than {@code manifest}. */
  record Choice(@Nullable String key, Manifest manifest, RestoredLog log) {
    /** Returns the highest leader epoch that the source is known to have used, or -1. */
    int leaderEpoch() {
      return key == null ? -1
          : Math.max(manifest.lastEpoch(), ObjectKeys.require(key, ObjectKeys.Type.MANIFEST).leaderEpoch());
    }
  }

  ManifestChooser(Manifests manifests) {
    this.manifests = manifests;
  }

  /** Returns the newest complete manifest. Objects of an earlier generation than the checkpoint's await deletion. */
  Choice choose(SourceTopic source, int partition) {
    SourceTopic.Log log = source.logs().get(partition);
    boolean copy = source.kind() == RemoteTopic.Kind.COPY;
    // The source raises a tiered log's start without a new manifest, so only the checkpoint knows the deleted records.
    long start = copy ? 0 : log.startOffset();
    Stored stored = manifests.findNewest(directory(source.origin(), partition, copy),
        name -> name.generation() >= log.generation(), start);
    // A source that was itself restored may have been lost before it wrote its first copy.
    for (int i = 1; stored == null && copy && log.endOffset() == 0 && i < source.origins().size(); i++) {
      stored = manifests.findNewest(directory(source.origins().get(i), partition, true), _ -> true, start);
    }
    Manifest manifest = stored == null ? Manifest.empty(start) : stored.manifest();
    if (stored == null && copy && log.endOffset() == 0 && source.origins().size() > 1) {
      return new Choice(null, manifest, new RestoredLog(0, 0, 0, null, "the source had not copied the partition yet, "
          + "and the clusters that it was restored from have no copy either, so the partition is empty"));
    }
    return new Choice(stored == null ? null : stored.key(), manifest, describe(manifest, manifest.endOffset(), log));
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
    return describe(manifest, end, source);
  }

  private RestoredLog describe(Manifest manifest, long end, SourceTopic.Log source) {
    String loss = end >= source.endOffset() ? null
        : "the source had uploaded the records below offset " + source.endOffset() + ", but the restore has found only "
            + "those below " + end;
    Iterator<RemoteObject> objects = manifests.objects(manifest, 0).iterator();
    return new RestoredLog(manifest.startOffset(), end, manifest.bytes(),
        objects.hasNext() ? objects.next().maxTimestamp() : null, loss);
  }

  private static String directory(RemoteOrigin origin, int partition, boolean copy) {
    TopicIdPartition id = new TopicIdPartition(origin.topicId(), partition);
    return copy ? ObjectKeys.copyDirectory(origin.clusterId(), id) : ObjectKeys.directory(origin.clusterId(), id);
  }
}
