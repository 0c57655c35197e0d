package io.ottla.controller.raft;

/**
 * A complete, verified snapshot on disk.
 *
 * @param voters the voter set in effect at the last entry that the snapshot covers
 * @param sizeInBytes the size of the whole file, including header and footer
 */
public record Snapshot(SnapshotId id, VoterSet voters, long sizeInBytes) {}
