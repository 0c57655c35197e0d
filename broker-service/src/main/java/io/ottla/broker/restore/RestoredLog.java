package io.ottla.broker.restore;

import org.jspecify.annotations.Nullable;

/**
 * The records that a restore gives a partition.
 *
 * @param oldestTimestamp the largest timestamp of the first object, by which retention decides; null without objects
 * @param loss why records that the checkpoint lists as uploaded are missing, or null if none is
 * @param transactional whether a tiered partition may have records of a transactional producer that had not expired
 */
public record RestoredLog(long startOffset, long endOffset, long bytes, @Nullable Long oldestTimestamp,
    @Nullable String loss, boolean transactional) {}
