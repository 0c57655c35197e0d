package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.segment.SegmentNames;
import io.ottla.common.text.ChecksummedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes producer snapshots. A snapshot file holds a log's producer state at one offset, so that recovery or
 * a deep truncation need not read all batches. This class is stateless.
 *
 * <p>Snapshots are an optimization, and are flushed only before a log with transactions deletes segments. A snapshot is
 * ignored if it is torn, corrupt, beyond the log end offset, or from a diverged history of the log. The leader epoch of
 * the record before the snapshot's offset identifies the history, because two logs with the same epoch at an offset are
 * identical up to that offset.
 */
public final class ProducerSnapshots {
  /** The number of snapshots to keep, so that an older one is available if the newest is unusable. */
  public static final int KEPT = 3;
  private static final String KIND = "producers";
  /** The kind of a snapshot with transactions. Versions without transactions ignore such a file. */
  private static final String TRANSACTIONAL_KIND = "transactional-producers";
  private static final String OPEN = "open";
  private static final String MARKER = "marker";
  private static final String ENDED = "ended";

  private ProducerSnapshots() {
  }

  /**
   * The producer state of a log at one offset.
   *
   * @param offset the snapshot covers the batches below this offset
   * @param epochBefore the leader epoch of the record before that offset, or -1 if there was none
   * @param lastAbort the marker offset of the newest entry that the {@link AbortIndex} must have, or -1 for none
   */
  record Snapshot(long offset, int epochBefore, ProducerStates states, long lastAbort) {
    boolean hasTransactions() {
      return lastAbort >= 0 || states.hasTransactions();
    }
  }

  /** Returns the offsets of the existing snapshots in increasing order. */
  static long[] offsets(PartitionDirectory directory) throws IOException {
    return SegmentNames.baseOffsets(directory.list(), SegmentNames.PRODUCERS_SUFFIX);
  }

  /** Writes a snapshot, and deletes all but the newest {@link #KEPT} snapshots. */
  static void write(PartitionDirectory directory, Snapshot snapshot, boolean flush) throws IOException {
    try (SegmentFile file = directory.open(SegmentNames.producers(snapshot.offset()))) {
      if (file.size() > 0) {
        file.truncate(0);
      }
      boolean transactional = snapshot.hasTransactions();
      file.append(ByteBuffer.wrap(
          ChecksummedText.encode(transactional ? TRANSACTIONAL_KIND : KIND, lines(snapshot, transactional))));
      if (flush) {
        file.flush();
      }
    }
    long[] offsets = offsets(directory);
    for (int i = 0; i < offsets.length - KEPT; i++) {
      directory.delete(SegmentNames.producers(offsets[i]));
    }
  }

  private static List<String> lines(Snapshot snapshot, boolean transactional) {
    List<String> lines = new ArrayList<>();
    // Older versions, which never evict producers, ignore a snapshot with a fourth field and rebuild from the log.
    long evicted = snapshot.states().highestEvictedId();
    lines.add(snapshot.offset() + " " + snapshot.epochBefore() + " " + snapshot.states().clock()
        + (evicted == ProducerStates.NONE_EVICTED && !transactional ? "" : " " + evicted)
        + (transactional ? " " + snapshot.lastAbort() : ""));
    OpenTransactions transactions = snapshot.states().transactions();
    snapshot.states().entries().forEach((id, entry) -> {
      StringBuilder line = new StringBuilder().append(id).append(' ').append(entry.epoch());
      for (ProducerBatch batch : entry.batches()) {
        line.append(' ').append(batch.firstSequence()).append(' ').append(batch.lastSequence()).append(' ')
            .append(batch.firstOffset()).append(' ').append(batch.lastOffset()).append(' ').append(batch.timestamp());
      }
      lines.add(line.toString());
      if (entry.hasOpenTransaction()) {
        lines.add(OPEN + " " + id + " " + entry.openOffset() + " " + transactions.startMs(entry.openOffset()));
      }
      ProducerEntry.LastMarker marker = entry.marker();
      if (marker != null) {
        lines.add(MARKER + " " + id + " " + marker.serial() + " " + marker.coordinatorEpoch() + " " + marker.offset()
            + " " + marker.timestamp() + " " + marker.raisedEpoch());
      }
    });
    transactions.uncommitted().forEach((marker, first) -> lines.add(ENDED + " " + marker + " " + first));
    return lines;
  }

  /** Returns the snapshot at the offset, or null if its file is incomplete, corrupt or larger than {@code maxBytes}. */
  static @Nullable Snapshot read(PartitionDirectory directory, long offset, long maxBytes) throws IOException {
    byte[] content;
    try (SegmentFile file = directory.open(SegmentNames.producers(offset))) {
      if (file.size() > maxBytes) {
        return null;
      }
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(bytes, 0);
      content = bytes.array();
    }
    List<String> plain = ChecksummedText.decode(KIND, content);
    List<String> lines = plain != null ? plain : ChecksummedText.decode(TRANSACTIONAL_KIND, content);
    return lines == null || lines.isEmpty() ? null : parse(lines, offset, plain == null);
  }

  private static @Nullable Snapshot parse(List<String> lines, long offset, boolean transactional) {
    String[] head = lines.getFirst().split(" ", -1);
    if ((transactional ? head.length != 5 : head.length < 3 || head.length > 4) || Long.parseLong(head[0]) != offset) {
      return null;
    }
    Map<Long, ProducerEntry> entries = new HashMap<>();
    Map<Long, Long> open = new HashMap<>();
    Map<Long, Long> ended = new HashMap<>();
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      switch (fields[0]) {
        case OPEN -> {
          long first = Long.parseLong(fields[2]);
          open.put(first, Long.parseLong(fields[3]));
          entries.computeIfPresent(Long.parseLong(fields[1]),
              (_, entry) -> new ProducerEntry(entry.epoch(), entry.batches(), first, entry.marker()));
        }
        case MARKER -> entries.computeIfPresent(Long.parseLong(fields[1]),
            (_, entry) -> new ProducerEntry(entry.epoch(), entry.batches(), entry.openOffset(), marker(fields)));
        case ENDED -> ended.put(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        default -> entries.put(Long.parseLong(fields[0]), entry(fields));
      }
    }
    long evicted = head.length >= 4 ? Long.parseLong(head[3]) : ProducerStates.NONE_EVICTED;
    return new Snapshot(offset, Integer.parseInt(head[1]),
        ProducerStates.of(entries, Long.parseLong(head[2]), evicted, OpenTransactions.of(open, ended)),
        transactional ? Long.parseLong(head[4]) : -1);
  }

  private static ProducerEntry entry(String[] fields) {
    List<ProducerBatch> batches = new ArrayList<>();
    for (int at = 2; at < fields.length; at += 5) {
      batches.add(new ProducerBatch(Integer.parseInt(fields[at]), Integer.parseInt(fields[at + 1]),
          Long.parseLong(fields[at + 2]), Long.parseLong(fields[at + 3]), Long.parseLong(fields[at + 4])));
    }
    return new ProducerEntry(Short.parseShort(fields[1]), batches);
  }

  private static ProducerEntry.LastMarker marker(String[] fields) {
    return new ProducerEntry.LastMarker(Long.parseLong(fields[2]), Integer.parseInt(fields[3]),
        Long.parseLong(fields[4]), Long.parseLong(fields[5]), Boolean.parseBoolean(fields[6]));
  }

  /**
   * Deletes the snapshots above the given offset. The deletion is durable on return, so that a stale snapshot cannot
   * reappear after the log has grown past its offset again.
   */
  static void deleteBeyond(PartitionDirectory directory, List<String> names, long offset) throws IOException {
    boolean any = false;
    for (long one : SegmentNames.baseOffsets(names, SegmentNames.PRODUCERS_SUFFIX)) {
      if (one > offset) {
        directory.delete(SegmentNames.producers(one));
        any = true;
      }
    }
    if (any) {
      directory.flush();
    }
  }

  /** Deletes all snapshots. The caller must flush the directory. */
  public static void deleteAll(PartitionDirectory directory) throws IOException {
    for (long offset : offsets(directory)) {
      directory.delete(SegmentNames.producers(offset));
    }
  }
}
