package io.ottla.broker.remote.upload;

import io.ottla.broker.partition.LocalReplica;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.ObjectKeys;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.broker.remote.status.RemoteStatus.Counter;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.replica.PartitionView;
import io.ottla.common.metadata.remote.RemoteLog;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives an elected replica that lacks uploaded records the producer state at the remote end, so that it can lead. */
public final class ProducerLoad {
  private static final Logger LOG = LoggerFactory.getLogger(ProducerLoad.class);

  private ProducerLoad() {
  }

  /**
   * Does nothing unless the replica waits. If the bucket has lost the state, the replica leads without it.
   *
   * @param lossAccepted whether the replica also leads without the state after any other failure of the bucket
   * @throws BucketException if the replica still waits, and the caller must retry
   */
  public static void run(LocalReplica replica, UploadContext context, boolean lossAccepted) {
    PartitionView view = replica.awaitingProducers();
    if (view == null) {
      return;
    }
    try {
      RemoteObject last = lastObject(Objects.requireNonNull(view.remote()), context.manifests());
      if (ObjectKeys.require(last.key(), ObjectKeys.Type.LOG).partition().equals(replica.id())) {
        context.uploader().producers().load(last, pages -> replica.leadFromRemoteEnd(view, pages));
      } else {
        // Keys and sessions are scoped to the topic id, so those of a restore's source would match new requests.
        replica.leadFromRemoteEnd(view, null);
      }
    } catch (BucketException e) {
      if (!Manifests.isLost(e) && !lossAccepted) {
        throw e;
      }
      if (replica.leadFromRemoteEnd(view, null)) {
        // A commit that a quorum recovery has lost may have superseded the state. The adoption then finds a newer one.
        context.status().add(Counter.CORRUPT_OBJECTS, Manifests.isLost(e) && view.remoteVerified() ? 1 : 0);
        LOG.warn("event=remote_producers_lost partition={} topic={} reason=\"{}\" effect=\"the leader does not "
            + "recognize the retries of uploaded records\"", replica.id(), replica.topic(), e.getMessage());
      }
    }
  }

  private static RemoteObject lastObject(RemoteLog remote, Manifests manifests) {
    RemoteObject last =
        manifests.objectAt(manifests.load(Objects.requireNonNull(remote.manifest())), remote.endOffset() - 1);
    if (last == null || last.endOffset() != remote.endOffset()) {
      throw new BucketException(BucketException.Reason.CORRUPT,
          "The manifest " + remote.manifest() + " does not end at offset " + remote.endOffset() + ".");
    }
    return last;
  }
}
