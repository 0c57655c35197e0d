package io.ottla.broker.log;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The file in a replica's directory that records that the log is corrupt, and why. */
final class CorruptionMarker {
  private static final String FILE = "damaged";
  private static final String KIND = "damaged";

  private CorruptionMarker() {
  }

  static void write(PartitionDirectory partition, String reason) throws IOException {
    partition.writeCheckpoint(FILE, ChecksummedText.encode(KIND, List.of(reason.replace('\n', ' '))));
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
