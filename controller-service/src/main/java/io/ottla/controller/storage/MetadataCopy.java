package io.ottla.controller.storage;

import io.ottla.common.metadata.CopyVersion;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.controller.raft.Voter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The metadata in a stopped controller's directory or in a broker's image file.
 *
 * @param controllerId the node id that the directory belongs to, or null for a broker's file
 * @param image the metadata after the last entry. A controller does not store which entries are committed, so its image
 *     includes all of them
 * @param voters the newest voters that a controller's directory names; a broker's file has none
 * @param corruption why only a snapshot of the directory could be read, or null if the copy is intact
 */
public record MetadataCopy(Path path, String clusterId, @Nullable Integer controllerId, MetadataImage image,
    List<Voter> voters, @Nullable String corruption) {
  /** Orders the copies of one cluster, so that the greatest is the one to recover from. */
  public static final Comparator<MetadataCopy> BY_AGE = Comparator.comparing(copy -> CopyVersion.of(copy.image()));

  public long recoveryEpoch() {
    return QuorumRecovery.epoch(image);
  }
}
