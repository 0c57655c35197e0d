package io.ottla.common.record;

import java.nio.ByteBuffer;

/**
 * Collects batches in the form that a copy in the bucket or a mirror stores: batches with records lose their producer
 * and transactional flag, and one placeholder covers each run of other batches of a leader epoch. The bytes therefore
 * depend only on the committed records, and the log needs neither markers nor the producer ids of another cluster.
 */
public final class CopyBatches {
  private static final int MIN_CAPACITY = 4096;

  private final int targetBytes;
  private ByteBuffer bytes;
  private long end;
  /** The start of the placeholder that is not written yet, or {@link #end} if there is none. */
  private long vacantFrom;
  private int vacantEpoch;
  private boolean vacantHidden;

  /** @param targetBytes the size from which no further batches are added */
  public CopyBatches(long baseOffset, int targetBytes) {
    this(baseOffset, targetBytes, MIN_CAPACITY);
  }

  /** @param expectedBytes the likely size of the result */
  public CopyBatches(long baseOffset, int targetBytes, int expectedBytes) {
    this.targetBytes = targetBytes;
    this.bytes = ByteBuffer.allocate(expectedBytes);
    this.end = baseOffset;
    this.vacantFrom = baseOffset;
  }

  public long end() {
    return end;
  }

  public boolean isFull() {
    return bytes.position() >= targetBytes;
  }

  /**
   * Adds committed batches, from the one that contains {@link #end}, until they reach the limit or the size. Only a
   * batch with records can extend beyond either offset.
   */
  public void add(ByteBuffer batches, long limit) {
    for (int at = batches.position(); at < batches.limit() && end < limit && !isFull();
        at += BatchFormat.sizeInBytes(batches, at)) {
      long next = BatchFormat.lastOffset(batches, at) + 1;
      if (next <= end) {
        continue;
      }
      if (BatchFormat.hasData(batches, at)) {
        addRecords(batches.slice(at, BatchFormat.sizeInBytes(batches, at)), BatchFormat.maxTimestamp(batches, at));
      } else {
        skipTo(Math.min(next, limit), BatchFormat.partitionLeaderEpoch(batches, at));
      }
    }
  }

  void addRecords(ByteBuffer batch, long maxTimestamp) {
    writeVacancy();
    int at = bytes.position();
    write(batch.duplicate());
    bytes.putShort(at + BatchFormat.ATTRIBUTES,
        (short) (BatchFormat.attributes(bytes, at) & ~BatchFormat.TRANSACTIONAL_BIT));
    bytes.putLong(at + BatchFormat.MAX_TIMESTAMP, maxTimestamp);
    BatchFormat.stampProducer(bytes, at, -1, (short) -1, -1);
    end = BatchFormat.lastOffset(bytes, at) + 1;
    vacantFrom = end;
  }

  /** Adds offsets without records. */
  public void skipTo(long offset, int leaderEpoch) {
    vacateTo(offset, leaderEpoch, false);
  }

  /** Adds offsets that never had committed records. See {@link BatchCleaning#hidden}. */
  public void hideTo(long offset, int leaderEpoch) {
    vacateTo(offset, leaderEpoch, true);
  }

  /** Hides the last offset if it has no record, because some Kafka clients need a control record at a log's end. */
  public void hideEnd() {
    if (vacantFrom < end) {
      end--;
      hideTo(end + 1, vacantEpoch);
    }
  }

  private void vacateTo(long offset, int leaderEpoch, boolean hidden) {
    if (leaderEpoch != vacantEpoch || hidden != vacantHidden) {
      writeVacancy();
    }
    vacantEpoch = leaderEpoch;
    vacantHidden = hidden;
    end = offset;
  }

  public ByteBuffer finish() {
    writeVacancy();
    return bytes.flip();
  }

  private void writeVacancy() {
    while (vacantFrom < end) {
      long next = vacantFrom + Math.min(end - vacantFrom, Integer.MAX_VALUE);
      write(vacantHidden ? BatchCleaning.hidden(vacantFrom, next - 1, vacantEpoch)
          : BatchCleaning.vacancy(vacantFrom, next - 1, vacantEpoch));
      vacantFrom = next;
    }
  }

  private void write(ByteBuffer batch) {
    if (bytes.remaining() < batch.remaining()) {
      int doubled = (int) Math.min(2L * bytes.capacity(), targetBytes + targetBytes / 8L);
      bytes = ByteBuffer.allocate(Math.max(bytes.position() + batch.remaining(), doubled)).put(bytes.flip());
    }
    bytes.put(batch);
  }
}
