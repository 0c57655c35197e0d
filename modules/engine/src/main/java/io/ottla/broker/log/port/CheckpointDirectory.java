package io.ottla.broker.log.port;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A directory of checkpoints: small files that are replaced atomically, so that a crash leaves either the old or the
 * new content.
 */
public interface CheckpointDirectory {
  /** Returns the content of the file, or null if the file does not exist. */
  byte @Nullable [] readCheckpoint(String name) throws IOException;

  /** Replaces the file atomically and durably, by renaming a flushed temporary file and flushing the directory. */
  void writeCheckpoint(String name, byte[] content) throws IOException;

  /**
   * Like {@link #writeCheckpoint}, for an update that can safely be skipped. On a full disk, this write fails rather
   * than use the space that is reserved for required checkpoints.
   */
  default void writeOptionalCheckpoint(String name, byte[] content) throws IOException {
    writeCheckpoint(name, content);
  }

  /** Deletes the file if it exists. The deletion is durable on return. */
  void deleteCheckpoint(String name) throws IOException;
}
