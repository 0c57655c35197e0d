package io.ottla.broker.partition;

import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.producer.ProducerEntry;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Header;
import io.ottla.common.record.MalformedBatchException;
import io.ottla.common.record.RecordBatches;
import io.ottla.common.record.RecordCursor;
import io.ottla.common.record.RecordMemory;
import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deduplication by content, for a {@link LateRetry} or a transactional batch that repeats the sequence numbers of a
 * batch in the log. kafkajs reuses the numbers of an unacknowledged batch for other records, also after an abort.
 * Acknowledging such a batch as a retry would lose its records, and could commit a delayed batch of the aborted
 * transaction in their place.
 *
 * @param offset the first offset of the batch with which the records were compared
 */
record RetryComparison(long offset, boolean sameRecords) {
  static final RetryComparison NOT_COMPARED = new RetryComparison(-1, false);

  /**
   * Reads the original batch. It can decompress both batches, so the caller must not hold the replica's lock.
   *
   * @param decompression null if the sent batch has failed its validation. Its records can then expand to any size, so
   *     only its bytes are compared.
   */
  static RetryComparison compare(ByteBuffer sent, ProducerBatch original, PartitionLog log,
      @Nullable DecompressionLimit decompression, RecordMemory memory) {
    long offset = original.firstOffset();
    LogSlice slice;
    try {
      slice = log.reader().read(offset, 1, Long.MAX_VALUE);
    } catch (OttlaException e) {
      return e.code() == ErrorCode.OFFSET_TRIMMED ? new RetryComparison(offset, false) : NOT_COMPARED;
    }
    if (slice.isEmpty()) {
      return NOT_COMPARED; // the log was truncated
    }
    Runnable release = memory.reserve(slice.sizeInBytes());
    try {
      ByteBuffer stored = log.reader().verified(slice);
      return new RetryComparison(offset, payload(sent).equals(payload(stored))
          || (decompression != null && decompression.run(() -> decodeEqually(sent, stored, memory))));
    } finally {
      release.run();
    }
  }

  /**
   * Throws unless a transactional batch may be acknowledged with its original's offset. Requires the replica's lock.
   *
   * @param producer the current state of the batch's producer
   */
  void requireRetryOf(long originalOffset, @Nullable ProducerEntry producer) {
    boolean isOpen = producer != null && producer.isOpenAt(originalOffset);
    if (isOpen && offset != originalOffset) {
      throw ErrorCode.BUSY.exception("The batch could not be compared with its original. Retry the batch.");
    }
    if (!isOpen || !sameRecords) {
      throw ErrorCode.OUT_OF_ORDER_SEQUENCE.exception("The batch repeats the sequence numbers of the batch at offset "
          + originalOffset + (isOpen ? ", whose records are different or deleted" : ", whose transaction has ended")
          + ". Abort the transaction, and create a new producer.");
    }
  }

  private static ByteBuffer payload(ByteBuffer batch) {
    int at = batch.position();
    return batch.slice(at + BatchFormat.RECORDS, BatchFormat.sizeInBytes(batch, at) - BatchFormat.RECORDS);
  }

  private static boolean decodeEqually(ByteBuffer sent, ByteBuffer stored, RecordMemory memory) {
    try {
      return Arrays.equals(digest(sent, memory), digest(stored, memory));
    } catch (MalformedBatchException e) {
      return false; // the original was valid
    }
  }

  /** A digest lets the batches be decompressed one after the other. */
  private static byte[] digest(ByteBuffer batch, RecordMemory memory) {
    return RecordBatches.verified(batch.duplicate()).getFirst().read(memory, RetryComparison::digest);
  }

  /** Omits the timestamps, which the leader can assign, and which kafkajs renews in a retry. */
  private static byte[] digest(RecordCursor records) {
    MessageDigest digest = Digests.sha256();
    while (records.next()) {
      update(digest, records.key());
      update(digest, records.value());
      List<Header> headers = records.headers();
      update(digest, headers.size());
      for (Header header : headers) {
        update(digest, header.key().getBytes(StandardCharsets.UTF_8));
        update(digest, header.value());
      }
    }
    return digest.digest();
  }

  private static void update(MessageDigest digest, byte @Nullable [] field) {
    update(digest, field == null ? -1 : field.length);
    if (field != null) {
      digest.update(field);
    }
  }

  private static void update(MessageDigest digest, int number) {
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, number));
  }
}
