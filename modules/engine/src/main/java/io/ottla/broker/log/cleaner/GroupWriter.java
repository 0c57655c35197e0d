package io.ottla.broker.log.cleaner;

import io.ottla.broker.log.segment.Segment;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes the compacted batches of a group of segments into one new segment. Each run of removed batches is replaced by
 * one empty placeholder batch (a <i>vacancy</i>) per leader epoch, so that offsets stay contiguous and epochs keep
 * their start offsets. A mirror's {@link BatchCleaning#hidden} placeholders stay hidden at the end of a run, because
 * some Kafka clients need a control record to reach the end of a log. An instance is used once, by one thread.
 */
final class GroupWriter {
  private final Segment target;
  private final RecordFilter filter;
  private final int indexIntervalBytes;
  private long vacantFrom = -1;
  private long vacantTo = -1;
  /** The start of the hidden offsets with which the run ends, or the offset after the run. */
  private long hiddenFrom;
  private int vacantEpoch;

  GroupWriter(Segment target, RecordFilter filter, int indexIntervalBytes) {
    this.target = target;
    this.filter = filter;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  void write(RecordBatch batch) throws IOException {
    ByteBuffer left = BatchCleaning.isVacancy(batch) ? null : filter.filter(batch);
    if (left != null) {
      writeVacancy();
      append(left);
      return;
    }
    if (vacantFrom >= 0 && vacantEpoch != batch.partitionLeaderEpoch()) {
      writeVacancy();
    }
    if (vacantFrom < 0) {
      vacantFrom = batch.baseOffset();
      hiddenFrom = vacantFrom;
      vacantEpoch = batch.partitionLeaderEpoch();
    }
    vacantTo = batch.lastOffset();
    if (!BatchCleaning.isHidden(batch.bytes(), 0)) {
      hiddenFrom = batch.nextOffset();
    }
  }

  private void writeVacancy() throws IOException {
    if (vacantFrom >= 0) {
      if (vacantFrom < hiddenFrom) {
        append(BatchCleaning.vacancy(vacantFrom, hiddenFrom - 1, vacantEpoch));
      }
      if (hiddenFrom <= vacantTo) {
        append(BatchCleaning.hidden(hiddenFrom, vacantTo, vacantEpoch));
      }
      vacantFrom = -1;
    }
  }

  private void append(ByteBuffer batch) throws IOException {
    requireRoom(target.size(), batch.remaining());
    target.append(batch, indexIntervalBytes);
  }

  /** Ends the pass before a segment's 32-bit positions overflow. Delete horizons and recompression enlarge batches. */
  static void requireRoom(int segmentBytes, int batchBytes) {
    if (batchBytes > Integer.MAX_VALUE - segmentBytes) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, "a compacted segment would exceed 2 GiB");
    }
  }

  /** Writes the empty placeholder for any trailing removed batches, and flushes the segment without renaming it. */
  void finish() throws IOException {
    writeVacancy();
    target.completeTimes();
    target.seal();
  }
}
