package io.ottla.common.wire.broker;

import io.ottla.common.time.TimeInterval;
import org.jspecify.annotations.Nullable;

/**
 * The response to a {@link HeartbeatRequest}.
 *
 * @param fenced whether the broker is fenced
 * @param shouldShutdown whether the controlled shutdown is complete, so the broker may exit
 * @param caughtUp whether the broker has applied the metadata log up to its own registration
 * @param term the controller's term
 * @param commitIndex the commit index of the metadata log
 * @param clocks the wall-clock time according to most brokers when the heartbeat arrived, or null if it is not known
 */
public record HeartbeatResponse(boolean fenced, boolean shouldShutdown, boolean caughtUp, long term,
    long commitIndex, @Nullable TimeInterval clocks) {}
