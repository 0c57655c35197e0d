package io.ottla.common.metadata.json;

import io.ottla.common.metadata.LeaderRecoveryState;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.PartitionState;
import io.ottla.formats.json.JsonFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;

/**
 * The streaming codec of metadata snapshots: one JSON object per line, in a canonical order, so that equal images have
 * equal bytes. The order is: the header; the metadata level, if it was raised; brokers by id; topics by name, each
 * followed by its partitions and its schema; settings; the next producer id, if any was allocated; users, API keys,
 * ACLs and quotas; queues; the schema registry ({@link RegistryLines}); the state of the bucket; the footer. The
 * level, schema, settings, queue, security and bucket lines are the same records as in log entries. Thread-safe.
 */
public final class ImageSnapshot {
  /** The value that represents {@link PartitionState#UNASSIGNED_DIRECTORY} in a partition's directory numbers. */
  static final int UNASSIGNED_DIRECTORY = -1;

  /** The index and term of the last log entry in the snapshot. */
  record Header(long index, long term) {}

  /** A topic and the number of partition lines that follow it. */
  record TopicLine(UUID topicId, String name, int partitions) {}

  /**
   * The snapshot line of a partition. Fields with their default value are omitted, which shrinks the line to a third.
   *
   * @param directoryNumbers the index of each replica's log directory in its broker's registration; omitted if all are
   *     0
   * @param directories the full directory ids, used instead if a replica's directory is not in its broker's
   *     registration
   */
  record PartitionLine(int partition, List<Integer> replicas, @Nullable List<Integer> isr, @Nullable List<Integer> elr,
      @Nullable Integer lastKnownLeader, @Nullable List<Integer> adding, @Nullable List<Integer> removing, int leader,
      @Nullable LeaderRecoveryState leaderRecoveryState, int leaderEpoch, int partitionEpoch,
      @Nullable List<Integer> directoryNumbers, @Nullable List<UUID> directories) {}

  record ProducerIdsLine(long nextProducerId) {}

  /** The last line of a snapshot. The count of preceding lines and the image digest detect truncation or corruption. */
  record Footer(long lines, String digest) {}

  private ImageSnapshot() {
  }

  /** Writes an image. Does not flush or close the stream. */
  public static void write(MetadataImage image, OutputStream out) throws IOException {
    try (JsonGenerator generator = StrictMapper.MAPPER.createGenerator(out)) {
      new SnapshotWriter(generator, image).write();
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }

  /**
   * Reads the image with this index and term up to the end of the stream. Does not close the stream.
   *
   * @throws IOException if the stream fails, or the snapshot is truncated, corrupted or of another index or term;
   *     another copy may be valid
   * @throws MetadataReplayException if the snapshot has a type, version or field that this build does not know, or
   *     violates an invariant; the node must not continue without the snapshot
   */
  public static MetadataImage read(InputStream in, long index, long term) throws IOException {
    try (TypedReader reader = new TypedReader(StrictMapper.MAPPER.createParser(in))) {
      return new SnapshotReader(reader, index, term).read();
    } catch (JacksonException e) {
      throw JsonFailure.checked(e);
    }
  }
}
