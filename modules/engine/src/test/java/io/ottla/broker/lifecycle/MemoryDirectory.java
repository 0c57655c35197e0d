package io.ottla.broker.lifecycle;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import io.ottla.broker.log.port.CheckpointDirectory;

/** A directory of small files in memory. */
final class MemoryDirectory implements CheckpointDirectory {
  private final Map<String, byte[]> files = new HashMap<>();

  @Override
  public byte @Nullable [] readCheckpoint(String name) {
    return files.get(name);
  }

  @Override
  public void writeCheckpoint(String name, byte[] content) {
    files.put(name, content);
  }

  @Override
  public void deleteCheckpoint(String name) {
    files.remove(name);
  }
}
