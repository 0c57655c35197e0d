package io.ottla.broker.log.port;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Small files that are replaced as a whole: a crash leaves the old or the new content, never a mixture. */
public interface CheckpointDirectory {
  /** The content, or null if there is no such file. */
  byte @Nullable [] readCheckpoint(String name) throws IOException;

  /** Replaces the file; durable on return (write aside, force, rename, force the directory). */
  void writeCheckpoint(String name, byte[] content) throws IOException;

  /**
   * Like {@link #writeCheckpoint}, for a file whose old content stays correct. On a full disk this write fails and does
   * not use the space that is reserved for required checkpoints.
   */
  default void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    writeCheckpoint(name, content);
  }

  /** Removes the file if it is there; durable on return. */
  void deleteCheckpoint(String name) throws IOException;
}
