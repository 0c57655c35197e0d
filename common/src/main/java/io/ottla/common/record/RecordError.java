package io.ottla.common.record;

import io.ottla.common.error.ErrorCode;

/**
 * A record that caused the leader to reject its batch.
 *
 * @param index the index of the record in the batch
 * @param message a human-readable reason
 */
public record RecordError(int index, ErrorCode code, String message) {}
