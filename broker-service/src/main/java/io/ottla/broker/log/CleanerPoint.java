package io.ottla.broker.log;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.List;

/**
 * The cleaner checkpoint of a log: the offset up to which the log has been compacted. The value may be too low, which
 * is safe because compacting a range twice does no harm. Only the appending thread changes the value; any thread may
 * read it.
 */
public final class CleanerPoint {
  private static final String FILE = "cleaner-checkpoint";
  private static final String KIND = "cleaner";

  private final CheckpointDirectory directory;
  private volatile long offset;

  CleanerPoint(CheckpointDirectory directory, long offset) {
    this.directory = directory;
    this.offset = offset;
  }

  static CleanerPoint load(CheckpointDirectory directory, long logEndOffset) throws IOException {
    List<String> lines = ChecksummedText.decode(KIND, directory.readCheckpoint(FILE));
    return new CleanerPoint(directory, lines == null ? 0 : Math.min(logEndOffset, Long.parseLong(lines.getFirst())));
  }

  /** Returns the first dirty offset, which is the first offset that has not been compacted. */
  public long offset() {
    return offset;
  }

  /** Records that the log is compacted up to {@code newOffset}. The change is durable on return. */
  public void moveTo(long newOffset) throws IOException {
    directory.writeCheckpoint(FILE, ChecksummedText.encode(KIND, List.of(Long.toString(newOffset))));
    offset = newOffset;
  }

  /** Durably lowers the checkpoint to at most {@code newOffset}, so that later records count as uncompacted. */
  void lower(long newOffset) throws IOException {
    if (newOffset < offset) {
      moveTo(newOffset);
    }
  }
}
