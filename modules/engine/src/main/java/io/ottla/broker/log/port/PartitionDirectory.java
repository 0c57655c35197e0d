package io.ottla.broker.log.port;

import java.io.IOException;
import java.util.List;

/** The directory of one replica's log. As with {@link SegmentFile}, only one thread at a time may modify it. */
public interface PartitionDirectory extends CheckpointDirectory {
  PartitionMetadata metadata();

  /** Returns the names of the directory's files, in no particular order. */
  List<String> list() throws IOException;

  /** Opens or creates a file. A new file is guaranteed to survive a power failure only after {@link #flush}. */
  SegmentFile open(String name) throws IOException;

  /** Deletes a file if it exists. The deletion is guaranteed to survive a power failure only after {@link #flush}. */
  void delete(String name) throws IOException;

  /** Flushes the directory (fsync), which makes earlier file creations and deletions durable. */
  void flush() throws IOException;
}
