package io.ottla.common.wire;

import io.ottla.common.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The body of every error response to a request between nodes. {@code HttpError} defines the HTTP status.
 *
 * @param message what failed and what to do about it
 * @param leader for NOT_CONTROLLER, the active controller to retry at, if known
 */
public record ErrorReply(ErrorCode code, String message, @Nullable LeaderAddress leader) {}
