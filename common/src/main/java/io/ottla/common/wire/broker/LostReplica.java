package io.ottla.common.wire.broker;

import java.util.UUID;

/**
 * A broker's report that the log of one of its replicas is no longer usable.
 *
 * @param leaderEpoch the latest leader epoch known to the broker; the report does not apply to later epochs, in which
 *     the replica may have a usable log again
 */
public record LostReplica(UUID topicId, int partition, int leaderEpoch) {}
