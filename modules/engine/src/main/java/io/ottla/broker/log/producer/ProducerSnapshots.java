package io.ottla.broker.log.producer;

import io.ottla.broker.log.port.PartitionDirectory;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.SegmentNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes producer snapshots. A snapshot file holds a log's producer state at one offset, so that recovery or
 * a deep truncation need not read all batches. This class is stateless.
 *
 * <p>Snapshots are usually an optimization, and are flushed only if the log cannot replace them. A snapshot is
 * ignored if it is torn, corrupt, beyond the log end offset, or from a diverged history of the log. The leader epoch of
 * the record before the snapshot's offset identifies the history, because two logs with the same epoch at an offset are
 * identical up to that offset.
 */
public final class ProducerSnapshots {
  /** The number of snapshots to keep, so that an older one is available if the newest is unusable. */
  public static final int KEPT = 3;
  private static final int SMALL_FILE_BYTES = 64 * 1024;
  private static final String KIND = "producers";
  /** The kind of a snapshot with transactions. Versions without transactions ignore such a file. */
  private static final String TRANSACTIONAL_KIND = "transactional-producers";
  private static final String OPEN = "open";
  private static final String MARKER = "marker";
  private static final String ENDED = "ended";
  /** The sign of an id that was evicted to a file. Version 0.2.0 parses it, and omits it from its own snapshots. */
  private static final String IN_FILES = "+";

  private ProducerSnapshots() {
  }

  /**
   * The producer state of a log at one offset.
   *
   * @param offset the snapshot covers the batches below this offset
   * @param epochBefore the leader epoch of the record before that offset, or -1 if there was none
   * @param lastAbort the marker offset of the newest entry that the {@link AbortIndex} must have, or -1 for none
   * @param highestEvictedId the highest id that the {@link EvictedProducers} must have, or -1 for none
   * @param droppedProducers whether version 0.2.0 wrote the snapshot after evictions, which it does not store
   */
  record Snapshot(long offset, int epochBefore, ProducerStates states, long lastAbort, long highestEvictedId,
      boolean droppedProducers) {
    static final Snapshot NONE = new Snapshot(0, -1, ProducerStates.EMPTY, -1, EvictedProducers.NONE, false);

    boolean hasTransactions() {
      return lastAbort >= 0 || states.hasTransactions();
    }
  }

  /** Returns the offsets of the existing snapshots in increasing order. */
  static long[] offsets(PartitionDirectory directory) throws IOException {
    return SegmentNames.baseOffsets(directory.list(), SegmentNames.PRODUCERS_SUFFIX);
  }

  static boolean anyBeyond(List<String> names, long offset) {
    return Arrays.stream(SegmentNames.baseOffsets(names, SegmentNames.PRODUCERS_SUFFIX)).anyMatch(one -> one > offset);
  }

  /** Writes a snapshot. The caller must flush the directory if the snapshot has to be durable. */
  static void write(PartitionDirectory directory, Snapshot snapshot, long nowMs, boolean flush) throws IOException {
    String name = SegmentNames.producers(snapshot.offset());
    if (directory.list().contains(name)) {
      // The existing file may be the only durable record of deleted markers.
      ProducerFiles.replace(directory, name, file -> writeTo(file, snapshot, nowMs));
    } else {
      try (SegmentFile file = directory.open(name)) {
        writeTo(file, snapshot, nowMs);
        if (flush) {
          file.flush();
        }
      } catch (StorageFullException e) {
        directory.delete(name);
        throw e;
      }
    }
  }

  /** Of the snapshots up to the log's end, keeps the newest {@link #KEPT} and the one at {@code durableOffset}. */
  static void prune(PartitionDirectory directory, long durableOffset, long logEndOffset) throws IOException {
    long[] offsets = Arrays.stream(offsets(directory)).filter(offset -> offset <= logEndOffset).toArray();
    for (int i = 0; i < offsets.length - KEPT; i++) {
      if (offsets[i] != durableOffset) {
        directory.delete(SegmentNames.producers(offsets[i]));
      }
    }
  }

  /** Writes a snapshot durably, and keeps all others. */
  static void add(PartitionDirectory directory, Snapshot snapshot, long nowMs) throws IOException {
    ProducerFiles.replace(directory, SegmentNames.producers(snapshot.offset()), file -> writeTo(file, snapshot, nowMs));
    directory.flush();
  }

  static void writeTo(SegmentFile file, Snapshot snapshot, long nowMs) throws IOException {
    boolean transactional = snapshot.hasTransactions();
    SnapshotText.Writer out = new SnapshotText.Writer(file);
    out.line(SnapshotText.firstLine(transactional ? TRANSACTIONAL_KIND : KIND));
    // Older versions, which never evict producers, ignore a snapshot with a fourth field and rebuild from the log.
    long evicted = snapshot.highestEvictedId();
    out.line(snapshot.offset() + " " + snapshot.epochBefore() + " " + nowMs
        + (evicted != EvictedProducers.NONE ? " " + IN_FILES + evicted : transactional ? " " + evicted : "")
        + (transactional ? " " + snapshot.lastAbort() : ""));
    OpenTransactions transactions = snapshot.states().transactions();
    for (Map.Entry<Long, long[]> one : snapshot.states().packed().entrySet()) {
      writeEntry(out, one.getKey(), PackedEntry.unpack(one.getValue()), transactions);
    }
    for (Map.Entry<Long, Long> ended : transactions.uncommitted().entrySet()) {
      out.line(ENDED + " " + ended.getKey() + " " + ended.getValue());
    }
    out.finish();
  }

  private static void writeEntry(SnapshotText.Writer out, long id, ProducerEntry entry, OpenTransactions transactions)
      throws IOException {
    StringBuilder line = new StringBuilder().append(id).append(' ').append(entry.epoch());
    for (ProducerBatch batch : entry.batches()) {
      line.append(' ').append(batch.firstSequence()).append(' ').append(batch.lastSequence()).append(' ')
          .append(batch.firstOffset()).append(' ').append(batch.lastOffset()).append(' ').append(entry.lastTimestamp());
    }
    out.line(line);
    if (entry.hasOpenTransaction()) {
      out.line(OPEN + " " + id + " " + entry.openOffset() + " " + transactions.startMs(entry.openOffset()));
    }
    ProducerEntry.LastMarker marker = entry.marker();
    if (marker != null) {
      out.line(MARKER + " " + id + " " + marker.serial() + " " + marker.coordinatorEpoch() + " " + marker.offset()
          + " " + entry.lastTimestamp() + " " + marker.raisedEpoch());
    }
  }

  /**
   * Returns the snapshot at the offset, or null if its file is incomplete, corrupt or has too many producers.
   *
   * @param nowMs the limit for the times of the last writes, because the clock may have been wrong
   * @param beforeLarge runs before a large file is loaded
   */
  static @Nullable Snapshot read(PartitionDirectory directory, long offset, long maxProducers, long nowMs,
      Runnable beforeLarge) throws IOException {
    try (SegmentFile file = directory.open(SegmentNames.producers(offset))) {
      if (file.size() > SMALL_FILE_BYTES) {
        beforeLarge.run();
      }
      return parse(new SnapshotText.Reader(file), offset, maxProducers, nowMs);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return null; // the checksum is at the end, so a corrupt line is parsed first
    }
  }

  private static @Nullable Snapshot parse(SnapshotText.Reader in, long offset, long maxProducers, long nowMs)
      throws IOException {
    String kind = in.next();
    boolean transactional = SnapshotText.firstLine(TRANSACTIONAL_KIND).equals(kind);
    String first = transactional || SnapshotText.firstLine(KIND).equals(kind) ? in.next() : null;
    String[] head = first == null ? new String[0] : first.split(" ", -1);
    if ((transactional ? head.length != 5 : head.length < 3 || head.length > 4) || Long.parseLong(head[0]) != offset) {
      return null;
    }
    ProducerStates states = ProducerStates.EMPTY;
    Map<Long, Long> open = new HashMap<>();
    Map<Long, Long> ended = new HashMap<>();
    for (String line = in.next(); line != null && states.size() <= maxProducers; line = in.next()) {
      String[] fields = line.split(" ", -1);
      switch (fields[0]) {
        case OPEN -> {
          long start = Long.parseLong(fields[2]);
          open.put(start, Long.parseLong(fields[3]));
          states = change(states, fields[1],
              entry -> new ProducerEntry(entry.epoch(), entry.batches(), start, entry.marker(), entry.lastTimestamp()));
        }
        case MARKER -> states = change(states, fields[1], entry -> withMarker(entry, fields, nowMs));
        case ENDED -> ended.put(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        default -> states = states.with(Long.parseLong(fields[0]), PackedEntry.pack(entry(fields, nowMs)));
      }
    }
    long evicted = head.length >= 4 ? Long.parseLong(head[3]) : EvictedProducers.NONE;
    return !in.isIntact() ? null
        : new Snapshot(offset, Integer.parseInt(head[1]), states.with(OpenTransactions.of(open, ended)),
            transactional ? Long.parseLong(head[4]) : -1, evicted,
            evicted != EvictedProducers.NONE && !head[3].startsWith(IN_FILES));
  }

  private static ProducerStates change(ProducerStates states, String idField, UnaryOperator<ProducerEntry> change) {
    long id = Long.parseLong(idField);
    ProducerEntry entry = states.entry(id);
    return entry == null ? states : states.with(id, PackedEntry.pack(change.apply(entry)));
  }

  private static ProducerEntry entry(String[] fields, long nowMs) {
    List<ProducerBatch> batches = new ArrayList<>();
    long writtenMs = Long.MIN_VALUE;
    for (int at = 2; at < fields.length; at += 5) {
      batches.add(new ProducerBatch(Integer.parseInt(fields[at]), Integer.parseInt(fields[at + 1]),
          Long.parseLong(fields[at + 2]), Long.parseLong(fields[at + 3])));
      writtenMs = Math.min(Long.parseLong(fields[at + 4]), nowMs);
    }
    return new ProducerEntry(Short.parseShort(fields[1]), batches, ProducerEntry.NOT_OPEN, null, writtenMs);
  }

  private static ProducerEntry withMarker(ProducerEntry entry, String[] fields, long nowMs) {
    return new ProducerEntry(entry.epoch(), entry.batches(), entry.openOffset(),
        new ProducerEntry.LastMarker(Long.parseLong(fields[2]), Integer.parseInt(fields[3]), Long.parseLong(fields[4]),
            Boolean.parseBoolean(fields[6])),
        Math.max(entry.lastTimestamp(), Math.min(Long.parseLong(fields[5]), nowMs)));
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

  /** Deletes the snapshots below the given offset. The caller must flush the directory. */
  static void deleteBelow(PartitionDirectory directory, long offset) throws IOException {
    for (long one : offsets(directory)) {
      if (one < offset) {
        directory.delete(SegmentNames.producers(one));
      }
    }
  }

  /** Deletes all snapshots. The caller must flush the directory. */
  public static void deleteAll(PartitionDirectory directory) throws IOException {
    deleteBelow(directory, Long.MAX_VALUE);
  }
}
