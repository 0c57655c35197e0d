package io.ottla.broker.log;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.log.epoch.LeaderEpochCache;
import io.ottla.broker.log.port.SegmentFile;
import io.ottla.broker.log.port.StorageFullException;
import io.ottla.broker.log.segment.ScanBuffer;
import io.ottla.broker.log.segment.Segment;
import io.ottla.broker.log.segment.UnflushedTail;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the batches of the last segment during recovery, up to the first invalid batch. An instance is
 * used once, by one thread.
 */
final class TailScan {
  private static final int CHUNK_BYTES = 256 * 1024;

  private final Segment segment;
  private final int fileSize;
  private final long knownDurable;
  private final ScanBuffer buffer = new ScanBuffer();
  private ByteBuffer chunk = ByteBuffer.allocate(0);
  private int chunkAt;
  private int position;
  private long nextOffset;
  private int epoch = -1;
  private @Nullable String problem;
  private List<EpochEntry> epochs = List.of();
  private @Nullable UnflushedTail unflushedTail;

  /**
   * Creates a scan that starts with the batch at {@code position}, whose base offset is {@code nextOffset}. All records
   * below {@code knownDurable} are known to have been flushed.
   */
  TailScan(Segment segment, int position, long nextOffset, long knownDurable) {
    this.segment = segment;
    this.knownDurable = knownDurable;
    this.fileSize = segment.size();
    this.position = position;
    this.nextOffset = nextOffset;
  }

  /** Scans to the end of the file or to the first invalid batch, and adds index entries for the valid batches. */
  void run(int indexIntervalBytes) throws IOException {
    try (buffer) {
      scan(indexIntervalBytes);
    }
    segment.writeIndexes();
  }

  private void scan(int indexIntervalBytes) throws IOException {
    while (position < fileSize && isValidBatch()) {
      int at = position - chunkAt;
      int size = BatchFormat.sizeInBytes(chunk, at);
      long last = BatchFormat.lastOffset(chunk, at);
      try {
        segment.indexBatch(last, Segment.maxRecordTimestamp(chunk, at), position, size, indexIntervalBytes);
      } catch (StorageFullException e) {
        // A log must open on a full disk, and its indexes stay valid without this entry.
      }
      epoch = BatchFormat.partitionLeaderEpoch(chunk, at);
      epochs = LeaderEpochCache.with(epochs, epoch, nextOffset);
      if (unflushedTail == null && last >= knownDurable) {
        unflushedTail = new UnflushedTail(position, nextOffset);
      }
      nextOffset = last + 1;
      position += size;
    }
  }

  private boolean isValidBatch() throws IOException {
    fill(BatchFormat.RECORDS);
    problem = BatchValidator.headerProblem(chunk, position - chunkAt, chunk.limit());
    if (problem == null) {
      fill(BatchFormat.sizeInBytes(chunk, position - chunkAt));
      problem = BatchValidator.problem(chunk, position - chunkAt, chunk.limit());
    }
    if (problem == null && BatchFormat.baseOffset(chunk, position - chunkAt) != nextOffset) {
      problem = "batch at offset " + BatchFormat.baseOffset(chunk, position - chunkAt) + " does not start at the "
          + "expected offset " + nextOffset;
    }
    if (problem == null && BatchFormat.partitionLeaderEpoch(chunk, position - chunkAt) < epoch) {
      problem = "leader epoch decreases from " + epoch;
    }
    return problem == null;
  }

  /** Loads {@code bytes} bytes from the current position into the buffer, or fewer if the file ends first. */
  private void fill(int bytes) throws IOException {
    int wanted = Math.min(bytes, fileSize - position);
    if (position - chunkAt + wanted <= chunk.limit()) {
      return;
    }
    int size = Math.min(fileSize - position, Math.max(wanted, CHUNK_BYTES));
    chunk = ByteBuffer.allocate(0); // a scan that waits for memory must not retain its old buffer
    chunk = buffer.take(size);
    SegmentFile file = segment.file();
    file.read(chunk, position);
    chunk.flip();
    chunkAt = position;
  }

  /** Returns the byte position after the last valid batch. */
  int position() {
    return position;
  }

  /** Returns the offset after the last valid batch. */
  long nextOffset() {
    return nextOffset;
  }

  /** Returns the reason why the scan stopped before the end of the file, or null if it reached the end. */
  @Nullable
  String problem() {
    return problem;
  }

  /** Returns the start of the batches that may not have reached the disk, or null if all are known to be flushed. */
  @Nullable
  UnflushedTail unflushedTail() {
    return unflushedTail;
  }

  /** Returns the leader epochs of the scanned batches, including the first batch, with their start offsets. */
  List<EpochEntry> epochs() {
    return epochs;
  }
}
