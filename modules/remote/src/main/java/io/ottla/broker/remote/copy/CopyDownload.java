package io.ottla.broker.remote.copy;

import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.partition.CopyLeader;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.Manifests.Stored;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.CopyBatches;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to fill a restored compacted partition from a copy. It continues at the end of the leader's log.
 *
 * <p>A source cluster that still runs can delete the copy. A deleted object never returns, so while the copy is
 * complete, every earlier attempt has used it. Otherwise the attempt takes the source's newest copy, but only if that
 * has exactly the records that the log already has: a mixture could have a value without its tombstone.
 *
 * <p>A quorum recovery can lose the commit that ends a download, when the source's copy is long gone. The leader
 * therefore first writes a marker to the partition's own directory, which stays until the directory has a copy.
 */
final class CopyDownload {
  private static final Logger LOG = LoggerFactory.getLogger(CopyDownload.class);
  private static final int APPEND_BYTES = 512 * 1024;
  private static final long REPLICATION_TIMEOUT_MS = 30_000;

  private final CopyLeader leader;
  private final PartitionLog log;
  private final String ownDirectory;
  private final RemoteLog wanted;
  private final CopyServices services;
  private final Manifests manifests;
  private final Steps steps;
  private Manifest copy = Manifest.empty(0);
  /** The offset below which the log is known to have the records of {@link #copy}. */
  private long offset;
  private boolean downloadedBefore;

  CopyDownload(CopyLeader leader, String clusterId, RemoteLog wanted, CopyServices services, Steps steps) {
    this.leader = leader;
    this.log = leader.replica().log();
    this.ownDirectory = ObjectKeys.copyDirectory(clusterId, log.id());
    this.wanted = wanted;
    this.services = services;
    this.manifests = services.objects().manifests();
    this.steps = steps;
  }

  /** Downloads the rest of the copy, and opens the partition to clients. */
  void run(long generation) {
    steps.run(() -> downloadedBefore = log.logEndOffset() >= wanted.endOffset()
        && services.objects().bucket().entries(ownDirectory, true).iterator().hasNext());
    if (!downloadedBefore) {
      download();
    }
    TopicIdPartition id = log.id();
    steps.run(() -> services.commit(new Commit(id.topicId(), id.partition(), leader.epoch(), null,
        RemoteLog.none(generation), CommitRemoteLogsRequest.Type.DOWNLOADED)));
    LOG.info("event=copy_downloaded partition={} topic={} start={} end={} bytes={}", id, leader.replica().topic(),
        log.logStartOffset(), log.logEndOffset(), copy.bytes());
  }

  private void download() {
    steps.run(this::choose);
    while (offset < copy.endOffset()) {
      steps.run(this::restoreNext);
      await(leader::isCommitted); // a leader that is faster than its followers would push them out of the ISR
    }
    await(leader::isCommitted);
    await(() -> leader.startAt(copy.startOffset()));
    steps.run(() -> services.objects().bucket().put(ObjectKeys.downloadMarker(ownDirectory), Content.of(new byte[0])));
  }

  private void choose() {
    offset = log.logEndOffset();
    String key = wanted.manifest();
    if (key == null) {
      copy = Manifest.empty(wanted.startOffset());
      return;
    }
    String source = key;
    try {
      manifests.forget(key); // another leader may have found it deleted, and taken a successor
      copy = manifests.load(key);
      source = copy.objects().isEmpty() ? key : copy.objects().getLast().key();
      manifests.verify(copy);
    } catch (BucketException e) {
      if (e.reason() != Reason.MISSING) {
        throw e;
      }
      chooseSuccessor(ObjectKeys.directoryOf(source), e);
    }
  }

  private void chooseSuccessor(String directory, BucketException missing) {
    Stored newest = manifests.findNewest(directory, _ -> true);
    // The restore has lowered the group offsets only to the end of the original copy.
    if (newest == null || newest.manifest().endOffset() < wanted.endOffset()) {
      throw new BucketException(Reason.MISSING,
          "The copy is incomplete, and has no successor. Put the object back, or delete the topic and repeat the "
              + "restore with --topic. " + missing.getMessage());
    }
    copy = newest.manifest();
    if (copy.endOffset() < log.logEndOffset()) {
      throw replaced();
    }
    offset = Math.clamp(copy.startOffset(), log.logStartOffset(), log.logEndOffset());
  }

  private void restoreNext() {
    RemoteObject object = manifests.objectAt(copy, Math.max(offset, copy.startOffset()));
    if (object == null) { // all records were deleted
      skipTo(copy.endOffset());
      offset = copy.endOffset();
      return;
    }
    services.objects().withMemory(object, offset < log.logEndOffset(), () -> restore(object));
  }

  private void restore(RemoteObject object) {
    ByteBuffer batches = services.objects().get(object);
    long present = Math.min(log.logEndOffset(), object.endOffset());
    long from = Math.max(offset, object.baseOffset());
    if (from < present && !hasRecords(batches, from, present)) {
      throw replaced();
    }
    skipTo(BatchFormat.baseOffset(batches, 0));
    while (log.logEndOffset() < object.endOffset()) {
      CopyBatches page = new CopyBatches(log.logEndOffset(), APPEND_BYTES);
      page.add(batches, object.endOffset());
      if (page.end() == copy.endOffset()) {
        page.hideEnd();
      }
      ByteBuffer next = page.finish();
      if (!next.hasRemaining()) {
        throw services.objects().corrupt(object, "its batches end at offset " + page.end());
      }
      if (BatchFormat.baseOffset(next, 0) != log.logEndOffset()) {
        throw replaced();
      }
      leader.append(next);
    }
    offset = object.endOffset();
  }

  /** Fills the log with placeholders, so that followers reach the copy's first offset by normal replication. */
  private void skipTo(long first) {
    if (first > log.logEndOffset()) {
      CopyBatches gap = new CopyBatches(log.logEndOffset(), APPEND_BYTES);
      gap.skipTo(first, leader.epoch());
      leader.append(gap.finish());
    }
  }

  /** Returns whether the log has the same records between two offsets as an object. */
  private boolean hasRecords(ByteBuffer batches, long from, long to) {
    CopyBatches expected = new CopyBatches(from, batches.limit() + 1);
    expected.add(withoutEpochs(batches), to);
    CopyBatches actual = new CopyBatches(from, batches.limit() + 1);
    while (actual.end() < to && !actual.isFull()) {
      actual.add(withoutEpochs(leader.read(actual.end())), to);
    }
    return expected.finish().equals(actual.finish());
  }

  private static ByteBuffer withoutEpochs(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      BatchFormat.stamp(batches, at, BatchFormat.baseOffset(batches, at), 0);
    }
    return batches;
  }

  private void await(BooleanSupplier replicated) {
    long deadlineMs = services.clock().millis() + REPLICATION_TIMEOUT_MS;
    while (!replicated.getAsBoolean()) {
      if (services.clock().millis() > deadlineMs) {
        throw ErrorCode.NOT_ENOUGH_REPLICAS.exception("The followers have not replicated the restored records.");
      }
      steps.pause();
    }
  }

  private static OttlaException replaced() {
    return ErrorCode.REMOTE_OBJECT_CORRUPT.exception("The source cluster has compacted and replaced its copy during "
        + "the download. Delete the topic and repeat the restore with --topic. A higher file.delete.delay.ms on the "
        + "source topic keeps a replaced copy for longer.");
  }
}
