package io.ottla.broker.remote.upload;

import io.ottla.broker.partition.RetentionHolds;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.remote.store.CheckpointGate;
import io.ottla.broker.remote.store.Manifests;
import io.ottla.broker.remote.store.ObjectUploader;

/**
 * The collaborators that the partitions of a broker share.
 *
 * @param intervalMs the time between two checks of a partition
 */
public record UploadContext(Bucket bucket, Manifests manifests, ObjectUploader uploader, CheckpointGate checkpoints,
    RetentionHolds holds, RemoteStatus status, long intervalMs) {}
