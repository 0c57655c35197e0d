package io.ottla.common.record;

import io.ottla.common.error.ErrorCode;

/** A record that caused the leader to reject its batch, with its index in the batch and a human-readable reason. */
public record RecordError(int index, ErrorCode code, String message) {}
