package io.ottla.broker.remote.upload;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Extent;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.PageEntry;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The garbage collector of one partition's objects. It deletes an object {@code file.delete.delay.ms} after a commit
 * has removed it from the log, or after it was found to be an orphan. The queue is only in memory and is bounded; the
 * sweep finds the objects that it has lost.
 */
final class Garbage {
  static final long ORPHAN_AGE_MS = 24 * 3_600_000L;
  private static final int MAX_SWEPT_KEYS = 2_000;
  /** The number of objects after which other partitions get the worker. */
  private static final int DELETIONS_PER_STEP = 100;

  private record Entry(long dueMs, long recoveryEpoch, int weight, Work work) {}

  private interface Work {
    /** Deletes some objects, and returns whether the work is complete. */
    boolean advance();
  }

  private final TopicIdPartition id;
  private final String directory;
  private final UploadContext context;
  private final Cluster cluster;
  private final Semaphore capacity;
  private final Deque<Entry> queue = new ArrayDeque<>();

  /** @param capacity the number of keys that the queues of all partitions may still hold */
  Garbage(TopicIdPartition id, UploadContext context, Cluster cluster, Semaphore capacity) {
    this.id = id;
    this.directory = ObjectKeys.directory(cluster.id(), id);
    this.context = context;
    this.cluster = cluster;
    this.capacity = capacity;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** Schedules the deletion of a manifest, and of its objects that its committed successor does not need. */
  void addSuperseded(String manifest, RemoteLog successor, long delayMs) {
    add(1, delayMs, new Superseded(manifest, successor));
  }

  /**
   * Schedules the deletion of objects that no future commit can name. An object that the committed manifest names at
   * that time is kept. The keys are deleted in reverse order, so a manifest must follow its objects.
   */
  void addOrphans(List<String> keys, long delayMs) {
    if (!keys.isEmpty()) {
      add(keys.size(), delayMs, new Orphans(new ArrayDeque<>(keys)));
    }
  }

  private void add(int weight, long delayMs, Work work) {
    if (capacity.tryAcquire(weight)) {
      long dueMs = cluster.monotonicMs() + Math.min(delayMs, ORPHAN_AGE_MS * 365);
      queue.add(new Entry(dueMs, cluster.recoveryEpoch(), weight, work));
    }
  }

  /** Deletes some of the objects that are due, and returns whether more are due. */
  boolean deleteDue() {
    if (isDue()) {
      Entry entry = queue.element();
      // After a quorum recovery, any manifest in the bucket may be adopted.
      if (entry.recoveryEpoch() != cluster.recoveryEpoch() || entry.work().advance()) {
        capacity.release(queue.remove().weight());
      }
    }
    return isDue();
  }

  private boolean isDue() {
    if (queue.isEmpty() || queue.element().dueMs() > cluster.monotonicMs() || !cluster.allowsDeletion()) {
      return false;
    }
    // The manifest of an unverified log does not show which objects are needed.
    Tiering tiering = cluster.tiering(id);
    return tiering == null || tiering.isVerified();
  }

  /**
   * Lists the partition's objects, and schedules the old orphans for deletion. The caller must be the leader of a
   * verified log, with no commit in flight. Objects of a later leader epoch or generation may still be committed.
   *
   * @return false if orphans remain for another sweep
   */
  boolean sweep(Tiering tiering, List<String> detachedManifests) {
    long oldMs = cluster.earliestMs() - ORPHAN_AGE_MS;
    Predicate<Name> needed =
        detachedManifests.stream().map(this::detachedKeysOf).reduce(keysOf(tiering.log().manifest()), Predicate::or);
    List<String> orphans = new ArrayList<>();
    List<String> directories = new ArrayList<>(tiering.adoptedDirectories());
    directories.addFirst(directory);
    for (String listed : directories) {
      for (Bucket.Entry entry : context.bucket().entries(listed, true)) {
        Name name = ObjectKeys.parse(entry.key());
        boolean dead = name != null && entry.modifiedMs() < oldMs && (!listed.equals(directory)
            || (name.generation() <= tiering.generation() && name.leaderEpoch() <= tiering.leaderEpoch()));
        if (name != null && dead && !needed.test(name) && orphans.add(name.key())
            && orphans.size() == MAX_SWEPT_KEYS) {
          addOrphans(orphans, tiering.settings().deleteDelayMs());
          return false;
        }
      }
    }
    addOrphans(orphans, tiering.settings().deleteDelayMs());
    return true;
  }

  private Predicate<Name> detachedKeysOf(String manifestKey) {
    return context.manifests().load(manifestKey).bytes() == 0 ? DetachedObjects.allUpTo(manifestKey)
        : keysOf(manifestKey);
  }

  private Predicate<Name> keysOf(@Nullable String manifestKey) {
    if (manifestKey == null) {
      return _ -> false;
    }
    Manifest manifest = context.manifests().load(manifestKey);
    return name -> switch (name.type()) {
      case MANIFEST -> name.key().equals(manifestKey);
      case PAGE -> manifest.pages().stream().map(Extent::key).anyMatch(name.key()::equals);
      case LOG, META -> {
        RemoteObject object = context.manifests().objectAt(manifest, name.number());
        yield object != null && (name.key().equals(object.key()) || name.key().equals(object.metaKey()));
      }
      case PRODUCERS -> name.key().equals(producersKeyOf(manifest));
    };
  }

  private @Nullable String producersKeyOf(Manifest manifest) {
    RemoteObject last = context.manifests().objectAt(manifest, manifest.endOffset() - 1);
    return last == null ? null : last.producersKey();
  }

  /** Deletes an object unless it belongs to another partition, or to a cluster that has not been adopted. */
  private boolean delete(String key, @Nullable Tiering tiering) {
    String parent = ObjectKeys.directoryOf(key);
    if (!parent.equals(directory) && (tiering == null || !tiering.adoptedDirectories().contains(parent))) {
      return false;
    }
    context.bucket().delete(key);
    context.manifests().forget(key);
    context.status().add(Counter.DELETED_OBJECTS, 1);
    return true;
  }

  private final class Superseded implements Work {
    private final String key;
    private final long newStart;
    private final long newEnd;
    private long deletedEnd;

    Superseded(String key, RemoteLog successor) {
      this.key = key;
      this.newStart = successor.startOffset();
      this.newEnd = successor.endOffset();
    }

    @Override
    public boolean advance() {
      Tiering tiering = cluster.tiering(id);
      try {
        Manifest manifest = context.manifests().load(key);
        if (manifest.startOffset() < newStart && !deleteObjects(manifest, tiering)) {
          return false;
        }
        String producers = producersKeyOf(manifest);
        if (producers != null && (manifest.endOffset() < newEnd || manifest.endOffset() <= newStart)) {
          delete(producers, tiering);
        }
        for (PageEntry page : manifest.pages().subList(0, Extent.firstEndingAfter(manifest.pages(), newStart))) {
          delete(page.key(), tiering);
        }
      } catch (BucketException e) {
        // Another leader's sweep or the deletion of the topic has taken over, and also finds the remaining objects.
        if (!Manifests.isLost(e)) {
          throw e;
        }
      }
      delete(key, tiering);
      return true;
    }

    private boolean deleteObjects(Manifest manifest, @Nullable Tiering tiering) {
      int count = 0;
      for (RemoteObject object : context.manifests().objects(manifest, deletedEnd)) {
        if (object.endOffset() > newStart) {
          break;
        }
        if (count++ == DELETIONS_PER_STEP / 2) {
          return false;
        }
        delete(object.key(), tiering);
        delete(object.metaKey(), tiering);
        deletedEnd = object.endOffset();
      }
      return true;
    }
  }

  private final class Orphans implements Work {
    private final Deque<String> keys;

    Orphans(Deque<String> keys) {
      this.keys = keys;
    }

    @Override
    public boolean advance() {
      if (!cluster.catchUp()) {
        throw new BucketException(BucketException.Reason.UNAVAILABLE,
            "Cannot delete the orphans of " + id + ", because no controller has confirmed the metadata.");
      }
      if (!isDue() || queue.element().recoveryEpoch() != cluster.recoveryEpoch()) {
        return false;
      }
      Tiering tiering = cluster.tiering(id);
      Predicate<Name> committed = tiering == null ? _ -> false : keysOf(tiering.log().manifest());
      for (int i = 0; i < DELETIONS_PER_STEP && !keys.isEmpty(); i++) {
        Name name = ObjectKeys.parse(keys.getLast());
        if (name != null && !committed.test(name) && delete(name.key(), tiering)) {
          context.status().add(Counter.ORPHANS, 1);
        }
        keys.removeLast();
      }
      return keys.isEmpty();
    }
  }
}
