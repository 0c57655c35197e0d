package io.ottla.common.wire.broker;

import io.ottla.common.time.TimeInterval;
import org.jspecify.annotations.Nullable;

/**
 * @param fenced whether the controller holds the broker fenced
 * @param shouldShutdown whether a controlled shutdown may now end the process
 * @param caughtUp whether the broker has applied its own registration
 * @param term the controller's term
 * @param commitIndex the committed end of the metadata log
 * @param clocks what the clocks of most brokers said when the heartbeat arrived; null while that is not known
 */
public record HeartbeatResponse(boolean fenced, boolean shouldShutdown, boolean caughtUp, long term,
    long commitIndex, @Nullable TimeInterval clocks) {}
