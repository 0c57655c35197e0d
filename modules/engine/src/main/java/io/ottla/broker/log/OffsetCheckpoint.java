package io.ottla.broker.log;

import io.ottla.broker.log.port.CheckpointDirectory;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A checkpoint file with one offset for each replica in a log directory. Logs can be opened without the file, so a
 * corrupt file is read as empty. This class has no mutable state.
 */
final class OffsetCheckpoint {
  private final CheckpointDirectory directory;
  private final String file;
  private final String kind;

  OffsetCheckpoint(CheckpointDirectory directory, String file, String kind) {
    this.directory = directory;
    this.file = file;
    this.kind = kind;
  }

  Map<TopicIdPartition, Long> load() throws IOException {
    Map<TopicIdPartition, Long> offsets = new TreeMap<>();
    List<String> lines = ChecksummedText.decode(kind, directory.readCheckpoint(file));
    for (String line : lines == null ? List.<String>of() : lines) {
      String[] fields = line.split(" ", -1);
      offsets.put(new TopicIdPartition(UUID.fromString(fields[0]), Integer.parseInt(fields[1])),
          Long.valueOf(fields[2]));
    }
    return offsets;
  }

  /** Stores offsets that recovery depends on. On a full disk, uses the space that is reserved for checkpoints. */
  void store(Map<TopicIdPartition, Long> offsets) throws IOException {
    directory.writeCheckpoint(file, encode(offsets));
  }

  /** Stores offsets that only speed up the next startup. Does not use the reserved space on a full disk. */
  void storeIfSpace(Map<TopicIdPartition, Long> offsets) throws IOException {
    directory.writeOptionalCheckpoint(file, encode(offsets));
  }

  private byte[] encode(Map<TopicIdPartition, Long> offsets) {
    List<String> lines = new ArrayList<>(offsets.size());
    for (Map.Entry<TopicIdPartition, Long> entry : offsets.entrySet()) {
      lines.add(entry.getKey().topicId() + " " + entry.getKey().partition() + " " + entry.getValue());
    }
    return ChecksummedText.encode(kind, lines);
  }
}
