package io.ottla.broker.remote.copy;

import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;

/**
 * Collects batches in the form that a copy stores: batches with records lose their producer and transactional flag,
 * and one placeholder covers each run of other batches of a leader epoch. The bytes therefore depend only on the
 * committed records, and a restored log needs neither markers nor the producer ids of the lost cluster.
 */
final class CopyBatches {
  private final int targetBytes;
  private ByteBuffer bytes = ByteBuffer.allocate(4096);
  private long end;
  /** The start of the placeholder that is not written yet, or {@link #end} if there is none. */
  private long vacantFrom;
  private int vacantEpoch;

  /** @param targetBytes the size from which no further batches are added */
  CopyBatches(long baseOffset, int targetBytes) {
    this.targetBytes = targetBytes;
    this.end = baseOffset;
    this.vacantFrom = baseOffset;
  }

  long end() {
    return end;
  }

  boolean isFull() {
    return bytes.position() >= targetBytes;
  }

  /**
   * Adds committed batches, from the one that contains {@link #end}, until they reach the limit or the size. Only a
   * batch with records can extend beyond either offset.
   */
  void add(ByteBuffer batches, long limit) {
    for (int at = batches.position(); at < batches.limit() && end < limit && !isFull();
        at += BatchFormat.sizeInBytes(batches, at)) {
      long next = BatchFormat.lastOffset(batches, at) + 1;
      if (next <= end) {
        continue;
      }
      if (BatchFormat.hasData(batches, at)) {
        writeVacancy();
        ByteBuffer batch = BatchCleaning.decided(batches.slice(at, BatchFormat.sizeInBytes(batches, at)));
        BatchFormat.stampProducer(batch, 0, -1, (short) -1, -1);
        write(batch);
        end = next;
        vacantFrom = next;
      } else {
        skipTo(Math.min(next, limit), BatchFormat.partitionLeaderEpoch(batches, at));
      }
    }
  }

  /** Adds offsets without records. */
  void skipTo(long offset, int leaderEpoch) {
    if (leaderEpoch != vacantEpoch) {
      writeVacancy();
    }
    vacantEpoch = leaderEpoch;
    end = offset;
  }

  ByteBuffer finish() {
    writeVacancy();
    return bytes.flip();
  }

  private void writeVacancy() {
    while (vacantFrom < end) {
      long next = vacantFrom + Math.min(end - vacantFrom, Integer.MAX_VALUE);
      write(BatchCleaning.vacancy(vacantFrom, next - 1, vacantEpoch));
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
