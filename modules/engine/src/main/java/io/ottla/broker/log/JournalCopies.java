package io.ottla.broker.log;

import io.ottla.broker.log.journal.JournalHalf;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the lowest offset of each log that each journal file may contain. A reused file keeps the bytes of earlier
 * rounds, so an offset stays until the file is erased. Closing a log erases both files, which bounds the number of
 * tracked logs. The lock of the {@link Journal} guards this class.
 */
final class JournalCopies {
  private final Map<JournalHalf, Map<LogSegments, Long>> lowestOffsets = new HashMap<>();

  void add(JournalHalf file, LogSegments log, long fromOffset) {
    lowestOffsets.computeIfAbsent(file, _ -> new HashMap<>()).merge(log, fromOffset, Math::min);
  }

  /** Requests the erasure of each file that may contain a record of the log below the offset. */
  void eraseBelow(LogSegments log, long offset) {
    lowestOffsets.forEach((file, logs) -> {
      if (logs.getOrDefault(log, Long.MAX_VALUE) < offset) {
        file.requestErase();
      }
    });
  }

  /** Forgets the offsets of a file that a checkpoint has cleared, unless the file has kept some of its content. */
  void cleared(JournalHalf file) {
    if (file.allocatedBytes() == 0) {
      lowestOffsets.remove(file);
    }
  }
}
