package io.ottla.common.record;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates a batch before it is appended to a log or after it is read. It never moves the buffer's position. */
public final class BatchValidator {
  /** The most invalid records that are reported for a client's batch, which can contain millions of records. */
  public static final int MAX_RECORD_ERRORS = 100;
  /** The most headers of a client's record. A header takes two bytes in a batch, but about 100 when it is decoded. */
  public static final int MAX_HEADERS = 10_000;

  private BatchValidator() {
  }

  /**
   * Returns why the bytes at {@code at} are not a valid batch, or null if they are valid. A valid batch is complete and
   * has version 2, a correct checksum and plausible counts. The individual records are not checked, because a follower
   * accepts what the leader sent, and recovery accepts what was appended earlier.
   */
  public static @Nullable String problem(ByteBuffer buffer, int at, int limit) {
    String problem = headerProblem(buffer, at, limit);
    if (problem != null) {
      return problem;
    }
    if (BatchFormat.sizeInBytes(buffer, at) > limit - at) {
      return "batch of " + BatchFormat.sizeInBytes(buffer, at) + " bytes is truncated at byte " + (limit - at);
    }
    return BatchFormat.isCrcValid(buffer, at) ? null : "checksum of the batch is wrong";
  }

  /** Like {@link #problem}, but checks only the header, so the records need not be in the buffer. */
  public static @Nullable String headerProblem(ByteBuffer buffer, int at, int limit) {
    if (limit - at < BatchFormat.RECORDS) {
      return "batch header is truncated at " + (limit - at) + " bytes";
    }
    if (!BatchFormat.hasPlausibleSize(buffer, at)) {
      return "batch length " + buffer.getInt(at + BatchFormat.LENGTH) + " is impossible";
    }
    if (BatchFormat.magic(buffer, at) != BatchFormat.MAGIC_V2) {
      return "batch version " + BatchFormat.magic(buffer, at) + " is not " + BatchFormat.MAGIC_V2;
    }
    int lastDelta = BatchFormat.lastOffsetDelta(buffer, at);
    int count = BatchFormat.count(buffer, at);
    if (BatchFormat.baseOffset(buffer, at) < 0 || lastDelta < 0 || count < 0 || count - 1 > lastDelta) {
      return "batch counts are impossible: base offset " + BatchFormat.baseOffset(buffer, at) + ", last offset delta "
          + lastDelta + ", " + count + " records";
    }
    return null;
  }

  /**
   * Validates a batch from a producer, including every record, and returns its size in bytes.
   *
   * @param nowMs the leader's wall-clock time, with which timestamps are compared
   * @throws RecordsRejectedException INVALID_TIMESTAMP or INVALID_REQUEST if only individual records are invalid
   * @throws OttlaException CORRUPT_BATCH, RECORD_TOO_LARGE, UNSUPPORTED_COMPRESSION, INVALID_TIMESTAMP or
   *     INVALID_REQUEST
   */
  public static int checkForAppend(ByteBuffer buffer, int at, int limit, AppendLimits limits, long nowMs) {
    int size = checkFrame(buffer, at, limit, limits, BatchFormat.UNUSED_BITS & ~BatchFormat.GUARDED_BIT);
    List<RecordError> rejected = new ArrayList<>();
    long max = checkRecords(buffer, at, limits, Expansion.upTo(limits.maxUncompressedBytes()), nowMs, rejected, false);
    if (max != BatchFormat.maxTimestamp(buffer, at)) {
      throw new OttlaException(ErrorCode.INVALID_TIMESTAMP, "largest timestamp is " + max + " but the batch claims "
          + BatchFormat.maxTimestamp(buffer, at));
    }
    if (!rejected.isEmpty()) {
      throw new RecordsRejectedException(rejected);
    }
    return size;
  }

  /**
   * Like {@link #checkForAppend}, for a buffer that must contain exactly one batch that a client has built. As in
   * Kafka, a wrong largest timestamp is corrected in place, and CORRUPT_BATCH is reserved for errors that a retry can
   * fix. At most {@link #MAX_RECORD_ERRORS} invalid records are reported.
   *
   * @param memory the expansion for which the broker has memory; the topic's limit applies too
   */
  public static void checkClientBatch(ByteBuffer batch, AppendLimits limits, Expansion memory, long nowMs) {
    int at = batch.position();
    if (batch.remaining() <= BatchFormat.MAGIC || BatchFormat.magic(batch, at) != BatchFormat.MAGIC_V2
        || checkFrame(batch, at, batch.limit(), limits, BatchFormat.UNUSED_BITS) != batch.remaining()) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST,
          "The data for a partition must be exactly one record batch in format version 2.");
    }
    List<RecordError> rejected = new ArrayList<>();
    Expansion expansion = new Expansion(Math.min(memory.maxBytes(), limits.maxUncompressedBytes()), memory.reserve());
    long max;
    try {
      max = checkRecords(batch, at, limits, expansion, nowMs, rejected, true);
    } catch (OttlaException e) {
      // The checksum is correct, so the client has built the batch this way and would send the same bytes again.
      throw e.code() == ErrorCode.CORRUPT_BATCH ? new OttlaException(ErrorCode.INVALID_REQUEST, e.getMessage()) : e;
    }
    if (!rejected.isEmpty()) {
      throw new RecordsRejectedException(rejected);
    }
    if (max != BatchFormat.maxTimestamp(batch, at)) {
      batch.putLong(at + BatchFormat.MAX_TIMESTAMP, max);
      batch.putInt(at + BatchFormat.CRC, BatchFormat.computeCrc(batch, at));
    }
  }

  /** Returns why a client's record, in any protocol, may not have this many headers, or null if it may. */
  public static @Nullable String headerCountProblem(int headers) {
    return headers <= MAX_HEADERS ? null
        : "The record has " + headers + " headers, and the limit is " + MAX_HEADERS + ".";
  }

  /** Validates everything but the records, and returns the size of the batch. */
  private static int checkFrame(ByteBuffer buffer, int at, int limit, AppendLimits limits, int forbiddenBits) {
    String problem = headerProblem(buffer, at, limit);
    if (problem != null) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, problem);
    }
    int size = BatchFormat.sizeInBytes(buffer, at);
    if (size > limits.maxBatchBytes()) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, "batch of " + size + " bytes is larger than the "
          + limits.maxBatchBytes() + " allowed");
    }
    problem = problem(buffer, at, limit);
    if (problem != null) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, problem);
    }
    checkAttributes(BatchFormat.attributes(buffer, at), forbiddenBits);
    if (BatchFormat.isTransactional(buffer, at) && BatchFormat.producerId(buffer, at) < 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "a transactional batch must have a producer id");
    }
    return size;
  }

  private static void checkAttributes(int attributes, int forbiddenBits) {
    Compression compression = Compression.ofAttributes(attributes);
    if (compression == Compression.UNKNOWN) {
      throw new OttlaException(ErrorCode.UNSUPPORTED_COMPRESSION,
          "the batch has the unknown compression code " + (attributes & BatchFormat.COMPRESSION_MASK));
    }
    if ((attributes & forbiddenBits) != 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "a producer may not set attributes 0x"
          + Integer.toHexString(attributes & forbiddenBits));
    }
    if ((attributes & BatchFormat.CONTROL_BIT) != 0) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "a producer may not write control batches");
    }
    if ((attributes & BatchFormat.LOG_APPEND_TIME_BIT) != 0) {
      throw new OttlaException(ErrorCode.INVALID_TIMESTAMP, "a producer may not claim log append time");
    }
  }

  /** Adds the invalid records to {@code rejected}, and returns the largest timestamp. */
  private static long checkRecords(ByteBuffer buffer, int at, AppendLimits limits, Expansion expansion,
      long nowMs, List<RecordError> rejected, boolean fromClient) {
    int maxRejected = fromClient ? MAX_RECORD_ERRORS : Integer.MAX_VALUE;
    int count = BatchFormat.count(buffer, at);
    if (count == 0 || count - 1 != BatchFormat.lastOffsetDelta(buffer, at)) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, count + " records do not fit a last offset delta of "
          + BatchFormat.lastOffsetDelta(buffer, at));
    }
    long max = Long.MIN_VALUE;
    int expected = 0;
    try {
      RecordCursor cursor = new RecordCursor(buffer, at, expansion);
      while (rejected.size() < maxRejected && cursor.next()) {
        if (cursor.offsetDelta() != expected) {
          throw new OttlaException(ErrorCode.CORRUPT_BATCH, "record " + expected + " carries offset delta "
              + cursor.offsetDelta());
        }
        RecordError rejection = limits.keysRequired() && cursor.keySize() < 0
            ? new RecordError(expected, ErrorCode.INVALID_REQUEST,
                "The topic is compacted, so every record needs a key.")
            : limits.times().rejection(expected, cursor.timestamp(), nowMs);
        String tooManyHeaders = fromClient ? headerCountProblem(cursor.headerCount()) : null;
        if (tooManyHeaders != null) {
          rejection = new RecordError(expected, ErrorCode.INVALID_REQUEST, tooManyHeaders);
        }
        if (rejection != null) {
          rejected.add(rejection);
        }
        expected++;
        max = Math.max(max, cursor.timestamp());
      }
    } catch (RecordsTooLargeException e) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, e.getMessage() + "; to allow more, raise "
          + (expansion.maxBytes() < limits.maxUncompressedBytes() ? "the broker's heap size" : "max.message.bytes"));
    } catch (MalformedBatchException e) {
      throw new OttlaException(ErrorCode.CORRUPT_BATCH, String.valueOf(e.getMessage()));
    }
    return max;
  }
}
