package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.util.List;
import java.util.Optional;

/**
 * The mark of a metadata log that lacks a committed entry which a broker has. After the mark, the controllers accept no
 * change until a quorum recovery removes it. It is a setting that clients do not see, so it survives restarts,
 * failovers and snapshots.
 */
public final class LostHistory {
  private static final ConfigResource RESOURCE = new ConfigResource(ConfigResource.Type.CLUSTER, "lost history");
  private static final String EVIDENCE = "evidence";

  private LostHistory() {
  }

  public static boolean isMarked(MetadataImage image) {
    return image.configs(RESOURCE).containsKey(EVIDENCE);
  }

  /** Returns the cause and the remedy if the image is marked. */
  public static Optional<String> problem(MetadataImage image) {
    return Optional.ofNullable(image.configs(RESOURCE).get(EVIDENCE)).map(LostHistory::describe);
  }

  public static ConfigRecord recordOfMark(int brokerId, EntryId missing) {
    return new ConfigRecord(RESOURCE, EVIDENCE,
        "broker " + brokerId + " has entry " + missing.index() + " of term " + missing.term());
  }

  /** Returns the records that remove the mark, if the image has one. */
  public static List<ConfigRecord> recordsOfRecovery(MetadataImage image) {
    return isMarked(image) ? List.of(new ConfigRecord(RESOURCE, EVIDENCE, null)) : List.of();
  }

  private static String describe(String evidence) {
    return "The controllers accept no changes, because they lack committed metadata: " + evidence + ". A controller's "
        + "disk was probably restored from an older copy. Stop all nodes, find the brokers' newest copy with "
        + "`ottla quorum inspect`, and run `ottla quorum recover` with it (docs/guides/quorum-recovery.md).";
  }
}
