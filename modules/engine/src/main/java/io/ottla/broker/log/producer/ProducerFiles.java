package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;

/** Operations that snapshots and the files of evicted producers have in common. This class is stateless. */
public final class ProducerFiles {
  /** Recovery deletes the files with this suffix. */
  private static final String TEMPORARY = "producers" + SegmentNames.CLEANED_SUFFIX;

  interface Content {
    void writeTo(SegmentFile file) throws IOException;
  }

  private ProducerFiles() {
  }

  /** Creates or replaces a file atomically. The change is durable after the caller has flushed the directory. */
  static void replace(PartitionDirectory directory, String name, Content content) throws IOException {
    directory.delete(TEMPORARY);
    try (SegmentFile file = directory.open(TEMPORARY)) {
      content.writeTo(file);
      file.flush();
      file.renameTo(name);
    } catch (StorageFullException e) {
      directory.delete(TEMPORARY);
      throw e;
    }
  }

  /** Deletes all snapshots and all evicted entries. The caller must flush the directory. */
  public static void deleteAll(PartitionDirectory directory) throws IOException {
    ProducerSnapshots.deleteAll(directory);
    for (long number : SegmentNames.baseOffsets(directory.list(), SegmentNames.EVICTED_PRODUCERS_SUFFIX)) {
      directory.delete(SegmentNames.evictedProducers(number));
    }
  }
}
