package io.ottla.common.wire.broker;

import java.util.UUID;

/** A broker's report of the log directory that holds a replica, sent if the metadata records a different directory. */
public record ReplicaDirectory(UUID topicId, int partition, UUID directoryId) {}
