package io.ottla.broker.records.produce;

import java.util.UUID;

/**
 * The part of a guarded request's result that concerns the whole request.
 *
 * @param replayed whether an earlier request wrote the records, and this request wrote nothing
 * @param windowMs for an idempotency key, the shortest window that a leader has stated, or 0 if none has
 */
public record GuardReceipt(UUID topicId, boolean replayed, long windowMs) {}
