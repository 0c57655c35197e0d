package io.ottla.broker.remote.upload;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.PageEntry;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A quarantine for objects with committed records that cannot stay in the log. A detached manifest lists them, and the
 * sweep spares them until an operator deletes that manifest.
 */
final class DetachedObjects {
  private static final Logger LOG = LoggerFactory.getLogger(DetachedObjects.class);

  private final String prefix;
  private final UploadContext context;
  private final Cluster cluster;

  DetachedObjects(String directory, UploadContext context, Cluster cluster) {
    this.prefix = ObjectKeys.detached(directory);
    this.context = context;
    this.cluster = cluster;
  }

  /** Protects the objects that end after the offset. Must precede the commit that removes them from the log. */
  void add(Tiering tiering, Manifest manifest, long offset, String reason) {
    Manifests manifests = context.manifests();
    Manifest rest = manifest.startingAt(offset, manifests::page);
    // The new manifest gets its own pages, because retention deletes those of the log.
    List<RemoteObject> objects = new ArrayList<>();
    manifests.objects(rest, 0).forEach(objects::add);
    if (!objects.isEmpty()) {
      Manifests.Stored stored = manifests.write(prefix, tiering.leaderEpoch(), 0, tiering.generation(),
          new Manifest(rest.startOffset(), rest.endOffset(), rest.epochs(), List.of(), objects), cluster::random);
      context.status().add(Counter.CORRUPT_OBJECTS, 1);
      LOG.error("event=remote_records_detached manifest={} start={} end={} reason=\"{}\" effect=\"the records leave "
          + "the log, but stay in the bucket until this manifest is deleted\"", stored.key(), rest.startOffset(),
          rest.endOffset(), reason);
    }
  }

  /** Protects the objects that an incomplete manifest names, and that the adopted manifest lacks. */
  void addIncomplete(Tiering tiering, String key, Manifest adopted) {
    Name name = ObjectKeys.require(key, ObjectKeys.Type.MANIFEST);
    Manifest manifest = Manifests.unlessLost(() -> context.manifests().load(key));
    if (manifest == null) {
      addAllUpTo(name, "the manifest " + key + " is unreadable");
      return;
    }
    // A manifest cannot have a gap, so a lost page ends one detached manifest and starts the next.
    List<RemoteObject> run = new ArrayList<>();
    for (PageEntry page : manifest.pages()) {
      List<RemoteObject> objects = Manifests.unlessLost(() -> context.manifests().page(page));
      if (objects == null) {
        addAllUpTo(name, "the page " + page.key() + " is unreadable");
        addRun(tiering, manifest, run, adopted);
        run.clear();
      } else {
        run.addAll(objects);
      }
    }
    run.addAll(manifest.objects());
    addRun(tiering, manifest, run, adopted);
  }

  private void addRun(Tiering tiering, Manifest incomplete, List<RemoteObject> run, Manifest adopted) {
    List<RemoteObject> own = run.stream().dropWhile(object -> object.endOffset() <= adopted.startOffset()
        || object.equals(context.manifests().objectAt(adopted, object.baseOffset()))).toList();
    if (!own.isEmpty()) {
      add(tiering, new Manifest(own.getFirst().baseOffset(), own.getLast().endOffset(), incomplete.epochs(), List.of(),
          own), incomplete.startOffset(), "their manifest names a missing or corrupt object");
    }
  }

  /**
   * Protects unknown objects with an empty detached manifest. It stands for all objects that the writer of the given
   * key, or an earlier writer, can have named. Its key is not random, so a retry writes no second manifest.
   */
  void addAllUpTo(Name writer, String reason) {
    Manifests.Stored stored =
        context.manifests().write(prefix, writer.leaderEpoch(), 0, writer.generation(), Manifest.empty(0), () -> 0);
    context.status().add(Counter.CORRUPT_OBJECTS, 1);
    LOG.error("event=remote_records_detached manifest={} reason=\"{}\" effect=\"the sweep spares all earlier objects "
        + "until this manifest is deleted\"", stored.key(), reason);
  }

  /** Returns the objects that an empty detached manifest protects, which include those of a restore's source. */
  static Predicate<Name> allUpTo(String detachedManifest) {
    Name marker = ObjectKeys.require(detachedManifest, ObjectKeys.Type.MANIFEST);
    return name -> !ObjectKeys.directoryOf(name.key()).equals(ObjectKeys.directoryOf(detachedManifest))
        || name.generation() < marker.generation()
        || (name.generation() == marker.generation() && name.leaderEpoch() <= marker.leaderEpoch());
  }

  /** Returns the keys of the detached manifests. */
  List<String> manifests() {
    List<String> keys = new ArrayList<>();
    for (Bucket.Entry entry : context.bucket().entries(ObjectKeys.manifests(prefix), true)) {
      if (ObjectKeys.parse(entry.key()) != null) {
        LOG.warn("event=remote_records_still_detached manifest={}", entry.key());
        keys.add(entry.key());
      }
    }
    return keys;
  }
}
