package io.ottla.broker.remote.upload;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.common.metadata.remote.RemoteLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a remote log from the bucket after a quorum recovery, which may have lost commits. The replicas may already
 * have deleted the records of those commits.
 */
final class Adoption {
  private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);

  private Adoption() {
  }

  /** Returns the newest complete manifest, without the objects that contradict the leader's log. */
  static Manifest find(Manifests manifests, String directory, Leader leader, Tiering tiering) {
    RemoteLog remote = tiering.log();
    Manifests.Stored newest;
    try {
      newest = manifests.findNewest(directory,
          name -> name.generation() > tiering.deletedGeneration() && name.generation() <= tiering.generation());
    } catch (BucketException e) {
      if (e.reason() != BucketException.Reason.CORRUPT || !remote.isEmpty()) {
        throw e;
      }
      LOG.warn("event=remote_manifests_incomplete directory={} reason=\"{}\"", directory, e.getMessage());
      newest = null;
    }
    if (newest == null) {
      if (!remote.isEmpty()) {
        throw new BucketException(BucketException.Reason.MISSING, "The bucket has no manifest in " + directory
            + ". Check remote.storage.url. If the objects are lost, delete the records below offset "
            + remote.endOffset() + ".");
      }
      return Manifest.empty(remote.startOffset());
    }
    Manifest found = newest.manifest().startingAt(remote.startOffset(), manifests::page);
    PartitionLog log = leader.log();
    long agreed = UploadRules.agreedEnd(found, log.logStartOffset(), log.logEndOffset(), log.epochs(), log::epochOf);
    Manifest kept = agreed < found.startOffset() ? Manifest.empty(remote.startOffset())
        : found.endingAtOrBefore(agreed, manifests::page);
    if (remote.generation() == 0 && found.endOffset() < log.logStartOffset()) {
      // The recovery has lost the enabling, and later records were deleted while the topic was not tiered.
      return Manifest.empty(log.logStartOffset());
    }
    LOG.info("event=remote_manifest_adopted manifest={} start={} end={} droppedUpTo={}", newest.key(),
        kept.startOffset(), kept.endOffset(), found.endOffset());
    return kept;
  }
}
