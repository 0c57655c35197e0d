package io.ottla.broker.remote.upload;

import io.ottla.broker.log.producer.ProducerCursor;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.replica.PartitionView;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives an elected replica that lacks uploaded records the producer state at the remote end, so that it can lead. */
public final class ProducerLoad {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerLoad.class);

  private ProducerLoad() {
  }

  /**
   * Does nothing unless the replica waits.
   *
   * @param adoptable returns the manifest that an unverified log will adopt, or null if there is none
   * @param lossAccepted whether the replica leads without the state if the state is lost or the bucket fails
   * @throws BucketException if the replica still waits, and the caller must retry
   */
  public static void run(LocalReplica replica, UploadContext context, Supplier<@Nullable Manifest> adoptable,
      boolean lossAccepted) {
    PartitionView view = replica.awaitingProducers();
    if (view == null) {
      return;
    }
    try {
      replica.leadFromRemoteEnd(view, stage(replica, view, context, adoptable));
    } catch (BucketException e) {
      if (Manifests.isLost(e)) {
        context.status().add(Counter.CORRUPT_OBJECTS, 1);
      }
      if (!lossAccepted) {
        throw e;
      }
      if (replica.leadFromRemoteEnd(view, false)) {
        LOG.warn("event=remote_producers_lost partition={} topic={} reason=\"{}\" effect=\"the leader does not "
            + "recognize the retries of uploaded records\"", replica.id(), replica.topic(), e.getMessage());
      }
    }
  }

  /** Stages the state, or returns false if the replica does not need it. */
  private static boolean stage(LocalReplica replica, PartitionView view, UploadContext context,
      Supplier<@Nullable Manifest> adoptable) {
    RemoteLog remote = Objects.requireNonNull(view.remote());
    try {
      return stageFrom(context.manifests().load(Objects.requireNonNull(remote.manifest())), replica, view, context);
    } catch (BucketException e) {
      // A commit that a quorum recovery has lost may have superseded the manifest or the state.
      Manifest newest = Manifests.isLost(e) && !view.remoteVerified() ? adoptable.get() : null;
      if (newest == null) {
        throw e;
      }
      // The leader accepts no writes before the adoption, which then makes it load the state at the new end.
      boolean superseded = newest.endOffset() > remote.endOffset() && newest.startOffset() < newest.endOffset();
      return !superseded && stageFrom(newest, replica, view, context);
    }
  }

  private static boolean stageFrom(Manifest manifest, LocalReplica replica, PartitionView view, UploadContext context) {
    long end = Objects.requireNonNull(view.remote()).endOffset();
    RemoteObject last = context.manifests().objectAt(manifest, end - 1);
    if (last == null || last.endOffset() != end) {
      throw new BucketException(BucketException.Reason.CORRUPT,
          "The manifest of " + replica.id() + " does not end at offset " + end + ".");
    }
    if (!ObjectKeys.require(last.key(), ObjectKeys.Type.LOG).partition().equals(replica.id())) {
      return false; // keys and sessions are scoped to the topic id, so a restore's source would match new requests
    }
    ProducerCursor[] cursor = {ProducerCursor.first(end)};
    context.uploader().producers().load(last, page -> cursor[0] = replica.stageRemoteProducers(view, cursor[0], page));
    return true;
  }
}
