package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.SegmentFile;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.ProducerHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the batch headers of a segment, which does not read the records. It stops at the end or at the first
 * invalid header. This class is not thread-safe.
 */
public final class BatchWalk {
  private static final int CHUNK_BYTES = 4096 + BatchFormat.RECORDS;

  private final SegmentFile file;
  private final long end;
  private final ByteBuffer chunk;
  private long chunkAt;
  private long position;
  private int size;
  private int header;
  private @Nullable String problem;

  /** Creates a cursor before the batch at byte {@code from}. Batches must end at or before byte {@code end}. */
  public BatchWalk(SegmentFile file, long from, long end) {
    this.file = file;
    this.end = end;
    this.chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, Math.max(0, end - from)));
    this.chunk.limit(0);
    this.chunkAt = from;
    this.position = from;
  }

  /** Moves to the next batch. Returns false at the end or at an invalid header; see {@link #problem}. */
  public boolean next() throws IOException {
    long next = position + size;
    if (next >= end || problem != null) {
      return false;
    }
    fill(next);
    header = (int) (next - chunkAt);
    problem = BatchValidator.headerProblem(chunk, header, chunk.limit());
    if (problem == null && next + BatchFormat.sizeInBytes(chunk, header) > end) {
      problem = "batch of " + BatchFormat.sizeInBytes(chunk, header) + " bytes runs past " + end;
    }
    if (problem != null) {
      problem += " at position " + next;
      return false;
    }
    position = next;
    size = BatchFormat.sizeInBytes(chunk, header);
    return true;
  }

  /** Moves to the last batch, or to the batch before the first invalid header. */
  public void toEnd() throws IOException {
    boolean more = true;
    while (more) {
      more = next();
    }
  }

  private void fill(long at) throws IOException {
    long chunkEnd = chunkAt + chunk.limit();
    if (at >= chunkAt && (at + BatchFormat.RECORDS <= chunkEnd || chunkEnd == end)) {
      return;
    }
    chunk.clear();
    chunk.limit((int) Math.min(chunk.capacity(), end - at));
    file.read(chunk, at);
    chunk.flip();
    chunkAt = at;
  }

  /** Returns a description of the invalid header at which the cursor stopped, or null if it has found none. */
  public @Nullable String problem() {
    return problem;
  }

  public long position() {
    return position;
  }

  public int size() {
    return size;
  }

  public long endPosition() {
    return position + size;
  }

  public long baseOffset() {
    return BatchFormat.baseOffset(chunk, header);
  }

  public long lastOffset() {
    return BatchFormat.lastOffset(chunk, header);
  }

  public long producerId() {
    return BatchFormat.producerId(chunk, header);
  }

  /** Returns the producer fields of the current batch, or null if the batch is not from an idempotent producer. */
  public @Nullable ProducerHeader producer() {
    return ProducerHeader.of(chunk, header);
  }

  public boolean isTransactionMarker() {
    return BatchFormat.isTransactionMarker(chunk, header);
  }

  /**
   * Reads the whole current batch.
   *
   * @throws MalformedBatchException if its checksum is wrong
   */
  public ByteBuffer verified() throws IOException {
    ByteBuffer batch = ByteBuffer.allocate(size);
    if (header + size <= chunk.limit()) {
      batch.put(chunk.slice(header, size));
    } else {
      file.read(batch, position);
    }
    String invalid = BatchValidator.problem(batch, 0, batch.position());
    if (invalid != null) {
      throw new MalformedBatchException(invalid + " at position " + position + " in " + file.name());
    }
    return batch.flip();
  }

  /** Returns whether the current batch stores a deduplication marker. */
  public boolean isGuarded() {
    return BatchFormat.isGuarded(chunk, header);
  }

  /** Returns whether the current batch has records for consumers; see {@link BatchFormat#hasData}. */
  public boolean hasData() {
    return BatchFormat.hasData(chunk, header);
  }

  public boolean isCompacted() {
    return BatchCleaning.isCompacted(chunk, header);
  }

  public int count() {
    return BatchFormat.count(chunk, header);
  }

  public long maxTimestamp() {
    return BatchFormat.maxTimestamp(chunk, header);
  }

  /** Returns the largest record timestamp in the current batch; see {@link Segment#maxRecordTimestamp}. */
  long maxRecordTimestamp() {
    return Segment.maxRecordTimestamp(chunk, header);
  }

  public int epoch() {
    return BatchFormat.partitionLeaderEpoch(chunk, header);
  }
}
