package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.ObjectKeys.Name;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.settings.RemoteConfigs;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a remote log from the bucket after a quorum recovery, which may have lost commits. The replicas may already
 * have deleted the records of those commits.
 */
final class Adoption {
  private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);

  /**
   * The remote log that the leader must commit.
   *
   * @param resetFrom the log end offset if the commit makes the leader reset its log, which must not grow until then;
   *     otherwise -1
   */
  record Result(Manifest manifest, long resetFrom) {}

  /** The state of an object that the adopted manifest does not name. */
  private enum Unlisted {
    /** The adopted manifest or the leader has its records, or they were deleted. */
    DISPENSABLE,
    /** Only the object has some of its records, but the leader's log has already passed or replaced them. */
    UNIQUE,
    /** Only the object has some of its records, and the leader's log would replace them. */
    ENDANGERED
  }

  private final String directory;
  private final UploadContext context;
  private final Cluster cluster;
  private final DetachedObjects detached;

  Adoption(String directory, UploadContext context, Cluster cluster, DetachedObjects detached) {
    this.directory = directory;
    this.context = context;
    this.cluster = cluster;
    this.detached = detached;
  }

  /** Returns the newest complete manifest, and detaches its objects that contradict the leader's newer records. */
  Result adopt(Leader leader, Tiering tiering) {
    RemoteLog remote = tiering.log();
    Map<String, String> incomplete = new LinkedHashMap<>();
    Manifests.Stored newest = findNewest(tiering, incomplete);
    Manifest found = newest == null ? Manifest.empty(remote.startOffset())
        : newest.manifest().startingAt(remote.startOffset(), context.manifests()::page);
    if (!tiering.settings().lossAccepted()) {
      incomplete.forEach((key, problem) -> requireDispensable(key, problem, found, leader));
    }
    detachUnlisted(tiering, found, leader);
    incomplete.keySet().forEach(key -> detached.addIncomplete(tiering, key, found));
    if (newest == null) {
      return new Result(found, -1);
    }
    PartitionLog log = leader.log();
    long start = log.logStartOffset();
    long end = log.logEndOffset();
    long agreed = UploadRules.agreedEnd(found, start, end, log.epochs(), log::epochOf);
    LOG.info("event=remote_manifest_adopted manifest={} start={} end={} agreedEnd={}", newest.key(),
        found.startOffset(), found.endOffset(), agreed);
    int lastEpoch = end > start ? log.epochOf(end - 1) : -1;
    // Two recoveries from the same copy can use the same leader epochs, so the manifest's may not be the lower ones.
    if (lastEpoch < leader.epoch() && UploadRules.supersedesLog(found, agreed, lastEpoch)) {
      return new Result(found, end);
    }
    if (remote.generation() == 0 && found.endOffset() < start) {
      detached.add(tiering, found, found.startOffset(), "later records were deleted while the topic was not tiered");
      return new Result(Manifest.empty(start), -1);
    }
    Manifest kept = agreed < found.startOffset() ? Manifest.empty(remote.startOffset())
        : withPrefixOfNextObject(found.endingAtOrBefore(agreed, context.manifests()::page), found, agreed, leader,
            tiering);
    if (agreed < found.endOffset()) {
      detached.add(tiering, found, agreed, "the leader has newer records at the same offsets");
    }
    return new Result(kept, -1);
  }

  /** Fails unless the adopted manifest and the leader's log together have all records of an incomplete manifest. */
  private void requireDispensable(String key, String problem, Manifest adopted, Leader leader) {
    Manifest skipped = Manifests.unlessLost(() -> context.manifests().load(key));
    if (skipped != null) {
      long from = Math.max(adopted.endOffset(), skipped.startOffset());
      long last = skipped.endOffset() - 1;
      if (from > last || (leader.has(from) && leader.has(last) && leader.log().epochOf(last) == skipped.lastEpoch())) {
        return;
      }
    }
    throw new BucketException(BucketException.Reason.CORRUPT, problem + " Restore the object, or set "
        + RemoteConfigs.ACCEPT_LOSS + "=true. The leader may lack records of " + key + ".");
  }

  /**
   * Protects the objects whose records exist nowhere else, although their manifest was deleted or never written. Fails
   * if new records would take their offsets, unless the operator has accepted that.
   */
  private void detachUnlisted(Tiering tiering, Manifest adopted, Leader leader) {
    Name newest = null;
    Name endangered = null;
    for (Bucket.Entry entry : context.bucket().entries(directory, true)) {
      Name name = ObjectKeys.parse(entry.key());
      // A deletion of records can move the end of an empty manifest into an object.
      if (name != null && isEligible(name, tiering)
          && (name.number() >= adopted.endOffset() || adopted.startOffset() == adopted.endOffset())) {
        Unlisted state = switch (name.type()) {
          case LOG -> byBaseOffset(name.number(), adopted, leader);
          case META -> name.number() < leader.log().logEndOffset() ? byLastRecord(name, adopted, leader)
              : Unlisted.DISPENSABLE;
          case PRODUCERS, MANIFEST, PAGE -> Unlisted.DISPENSABLE;
        };
        if (state != Unlisted.DISPENSABLE) {
          newest = newest == null || Name.OLDEST_FIRST.compare(name, newest) > 0 ? name : newest;
          endangered = state == Unlisted.ENDANGERED ? name : endangered;
        }
      }
    }
    if (endangered != null && !tiering.settings().lossAccepted()) {
      throw new BucketException(BucketException.Reason.MISSING, "No manifest names " + endangered.key()
          + ", whose records the leader lacks. Restore a deleted manifest, or set " + RemoteConfigs.ACCEPT_LOSS
          + "=true.");
    }
    if (newest != null) {
      detached.addAllUpTo(newest, "neither the adopted manifest nor the leader has the records of " + newest.key());
    }
  }

  private static Unlisted byBaseOffset(long offset, Manifest adopted, Leader leader) {
    if (offset < adopted.endOffset() || leader.has(offset)) {
      return Unlisted.DISPENSABLE;
    }
    return offset >= leader.log().logEndOffset() ? Unlisted.ENDANGERED : Unlisted.UNIQUE;
  }

  /** A key has only the base offset, but the leader's log can end or diverge inside the object. */
  private Unlisted byLastRecord(Name metaName, Manifest adopted, Leader leader) {
    ObjectMeta meta = Manifests.unlessLost(() -> context.manifests().unlistedMeta(metaName.key()));
    if (meta == null) {
      return Unlisted.ENDANGERED;
    }
    PartitionLog log = leader.log();
    long last = meta.endOffset() - 1;
    int epoch = meta.epochs().getLast().epoch();
    if (last < adopted.endOffset() || (leader.has(last) && log.epochOf(last) == epoch)) {
      return Unlisted.DISPENSABLE;
    }
    boolean hasNewerRecords = leader.has(log.logEndOffset() - 1) && log.epochOf(log.logEndOffset() - 1) > epoch;
    return last >= log.logStartOffset() && !hasNewerRecords ? Unlisted.ENDANGERED : Unlisted.UNIQUE;
  }

  private static boolean isEligible(Name name, Tiering tiering) {
    return name.generation() > tiering.deletedGeneration() && name.generation() <= tiering.generation();
  }

  /** Closes the gap between the kept objects and the local log with the first records of the object that is dropped. */
  private Manifest withPrefixOfNextObject(Manifest kept, Manifest found, long agreed, Leader leader, Tiering tiering) {
    RemoteObject next = context.manifests().objectAt(found, kept.endOffset());
    if (next == null || kept.endOffset() >= leader.log().logStartOffset()) {
      return kept;
    }
    Built prefix = context.uploader().copyPrefix(next, context.manifests().meta(next), kept.endOffset(), agreed,
        ObjectKeys.log(directory, kept.endOffset(), leader.epoch(), tiering.generation(), cluster.random()));
    return prefix == null ? kept : kept.with(prefix.object(), prefix.meta().epochs());
  }

  /** @param incomplete receives the key and the problem of each newer manifest */
  Manifests.@Nullable Stored findNewest(Tiering tiering, Map<String, String> incomplete) {
    RemoteLog remote = tiering.log();
    Manifests.Stored newest;
    try {
      newest = context.manifests().findNewest(directory, name -> isEligible(name, tiering), 0, incomplete::put);
    } catch (BucketException e) {
      if (e.reason() != BucketException.Reason.CORRUPT || !remote.isEmpty()) {
        throw e;
      }
      LOG.warn("event=remote_manifests_incomplete directory={} reason=\"{}\"", directory, e.getMessage());
      newest = null;
    }
    if (newest == null && !remote.isEmpty()) {
      throw new BucketException(BucketException.Reason.MISSING, "The bucket has no manifest in " + directory
          + ". Check remote.storage.url, or restore the objects. If they are lost, disable tiering for the topic.");
    }
    return newest;
  }
}
