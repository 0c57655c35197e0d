package io.ottla.broker.log;

import io.ottla.broker.log.port.LogDirectory;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** The file in a log directory that records a clean shutdown, and the broker epoch at that time. */
final class CleanShutdownMarker {
  private static final String FILE = "clean-shutdown";
  private static final String KIND = "clean-shutdown";

  private CleanShutdownMarker() {
  }

  static void write(LogDirectory directory, long brokerEpoch) throws IOException {
    directory.writeCheckpoint(FILE, ChecksummedText.encode(KIND, List.of(Long.toString(brokerEpoch))));
  }

  static boolean exists(LogDirectory directory) throws IOException {
    return directory.readCheckpoint(FILE) != null;
  }

  /** Deletes the marker and returns its broker epoch, or empty if the marker was missing or invalid. */
  static OptionalLong take(LogDirectory directory) throws IOException {
    List<String> lines = ChecksummedText.decode(KIND, directory.readCheckpoint(FILE));
    directory.deleteCheckpoint(FILE);
    return lines == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(lines.getFirst()));
  }
}
