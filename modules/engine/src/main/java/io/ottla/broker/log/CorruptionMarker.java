package io.ottla.broker.log;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file in a replica's directory that records that the log is corrupt, and why. */
final class CorruptionMarker {
  private static final Logger LOG = LoggerFactory.getLogger(LogStore.class);
  private static final String FILE = "damaged";
  private static final String KIND = "damaged";

  private CorruptionMarker() {
  }

  /** Writes the marker, unless the disk is full. */
  static void write(PartitionDirectory partition, String reason) throws IOException {
    try {
      partition.writeCheckpoint(FILE, ChecksummedText.encode(KIND, List.of(reason.replace('\n', ' '))));
    } catch (StorageFullException e) {
      LOG.warn("partition={} cannot be marked as corrupt: {}", partition.metadata().id(), e.getMessage());
    }
  }

  /** Returns the reason, or null if the replica has no marker. */
  static @Nullable String read(PartitionDirectory partition) throws IOException {
    byte @Nullable [] content = partition.readCheckpoint(FILE);
    List<String> lines = ChecksummedText.decode(KIND, content);
    if (lines != null && !lines.isEmpty()) {
      return lines.getFirst();
    }
    return content == null ? null : "marked as corrupt";
  }

  static void delete(PartitionDirectory partition) throws IOException {
    partition.deleteCheckpoint(FILE);
  }
}
