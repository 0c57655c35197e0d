package io.ottla.broker.log;

import io.ottla.broker.log.guard.GuardFile;
import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.producer.AbortIndex;
import io.ottla.broker.log.producer.ProducerFiles;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the log start offset checkpoint; the offset changes only through this class. Resetting a log to be
 * empty at a new offset touches many files, so the intent is recorded first, and recovery completes a reset that a
 * crash interrupted. Advancing the log start offset needs only the checkpoint: segments below that offset are no longer
 * part of the log, even if their files still exist. This class is stateless.
 */
final class LogReset {
  private static final String FILE = "log-start-checkpoint";
  private static final String KIND = "log-start";
  private static final String RESETTING = "resetting";
  private static final String WITH_PRODUCERS = "with-producers";
  private static final String REACHED = "reached";

  private LogReset() {
  }

  /**
   * The content of the checkpoint.
   *
   * @param resetting whether a reset to the offset is still in progress
   * @param withProducers whether the log has producer state or sessions after that reset
   */
  record LogStart(long offset, boolean resetting, boolean withProducers) {}

  /** Returns the log start offset, which is 0 without a checkpoint file, or null if the file is corrupt. */
  static @Nullable LogStart load(PartitionDirectory directory) throws IOException {
    byte[] content = directory.readCheckpoint(FILE);
    if (content == null) {
      return new LogStart(0, false, false);
    }
    List<String> lines = ChecksummedText.decode(KIND, content);
    return lines == null ? null
        : new LogStart(Long.parseLong(lines.getFirst()), lines.getLast().equals(RESETTING),
            lines.contains(WITH_PRODUCERS));
  }

  /**
   * Durably records the intent to reset the log. From then on the old records count as deleted, so the caller must
   * lower the recovery point first.
   */
  static void recordIntent(PartitionDirectory directory, long newStartOffset, boolean withProducers)
      throws IOException {
    String offset = Long.toString(newStartOffset);
    write(directory, withProducers ? List.of(offset, WITH_PRODUCERS, RESETTING) : List.of(offset, RESETTING));
  }

  /** Deletes all segments, which must be closed, and creates the first new segment. The change is durable on return. */
  static Segment finish(PartitionDirectory directory, long newStartOffset, boolean withProducers) throws IOException {
    for (String name : directory.list()) {
      if (SegmentNames.isOfSegment(name) || name.equals(AbortIndex.FILE)) {
        directory.delete(name);
      }
    }
    if (!withProducers) {
      ProducerFiles.deleteAll(directory);
      GuardFile.delete(directory);
    }
    Segment fresh = Segment.create(directory, newStartOffset);
    directory.flush();
    return fresh;
  }

  /** Records a higher log start offset, or the completion of a reset. The change is durable on return. */
  static void startAt(PartitionDirectory directory, long newStartOffset) throws IOException {
    write(directory, List.of(Long.toString(newStartOffset), REACHED));
  }

  private static void write(PartitionDirectory directory, List<String> lines) throws IOException {
    directory.writeCheckpoint(FILE, ChecksummedText.encode(KIND, lines));
  }
}
