package io.ottla.broker.partition;

import io.ottla.broker.log.LogConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import io.ottla.common.record.Compression;
import io.ottla.common.record.Expansion;
import io.ottla.common.record.LeaderTime;
import java.nio.ByteBuffer;

/** Validates a batch that a client has built and converts it to the topic's format, within the request's memory. */
final class StoredForm {
  /** Limits the sum of the compressed and the uncompressed size during the conversion. */
  private static final double MAX_SHARE_OF_HOLDING = 0.6;
  /** Adding timestamps needs the decompressed records, a copy of each value, and a buffer that grows by doubling. */
  private static final int COPIES_TO_ADD_TIMESTAMPS = 6;

  private StoredForm() {
  }

  /**
   * Returns the client's buffer, or a converted copy that is charged to {@code memory}.
   *
   * @throws OttlaException if the batch is invalid or too large, or BUSY if there is no memory for it now
   */
  @SuppressWarnings("ReferenceEquality") // tests whether the result is still the client's buffer
  static ByteBuffer of(ByteBuffer sent, LogConfig config, long nowMs, HeldMemory memory) {
    ByteBuffer stored;
    if (BatchFormat.compression(sent) == Compression.NONE) {
      stored = convert(sent, config, Expansion.upTo(Expansion.MAX_BYTES), nowMs);
    } else {
      long before = memory.bytes();
      Expansion charged = expansion(sent, config, memory);
      int[] largeBytes = {0};
      try {
        stored = convert(sent, config, new Expansion(charged.maxBytes(), bytes -> {
          charged.reserve().accept(bytes);
          largeBytes[0] = bytes;
        }), nowMs);
      } finally {
        memory.tryHold(before);
      }
      if (largeBytes[0] > 0 && BatchFormat.compression(stored) != Compression.NONE) {
        requireCompactable(largeBytes[0], stored.remaining(), memory);
      }
    }
    if (stored != sent) {
      memory.add(stored.remaining());
    }
    return stored;
  }

  /** Applies to every topic, because its cleanup policy can change. Reading a batch needs less than compacting it. */
  private static void requireCompactable(int uncompressedBytes, int storedBytes, HeldMemory memory) {
    long needed = BatchCleaning.rewriteBytes(uncompressedBytes, storedBytes);
    if (needed > LargeBatchMemory.limit(memory)) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, "The batch expands from " + storedBytes + " to "
          + uncompressedBytes + " bytes, so processing it takes " + needed + " bytes of memory, but the limit is "
          + LargeBatchMemory.limit(memory) + "; send smaller batches or raise the broker's heap size");
    }
  }

  private static ByteBuffer convert(ByteBuffer sent, LogConfig config, Expansion expansion, long nowMs) {
    BatchValidator.checkClientBatch(sent, config.limits(), expansion, nowMs);
    ByteBuffer stored = config.inStoredForm(sent, nowMs);
    if (stored.remaining() > config.limits().maxBatchBytes()) {
      throw new OttlaException(ErrorCode.RECORD_TOO_LARGE, "The batch has " + stored.remaining()
          + " bytes in the topic's format, but max.message.bytes is " + config.limits().maxBatchBytes() + ".");
    }
    if (LeaderTime.isMissing(sent, sent.position())) {
      // Adding timestamps can put the records beyond the limit on their uncompressed size.
      BatchValidator.checkClientBatch(stored, config.limits(), Expansion.upTo(expansion.maxBytes()), nowMs);
    }
    return stored;
  }

  private static Expansion expansion(ByteBuffer sent, LogConfig config, HeldMemory memory) {
    boolean addsTimestamps = sent.remaining() >= BatchFormat.RECORDS && LeaderTime.isMissing(sent, sent.position());
    boolean recompresses = config.compression() != null && config.compression() != BatchFormat.compression(sent);
    long copies = addsTimestamps ? COPIES_TO_ADD_TIMESTAMPS : recompresses ? 2 : 1;
    double maxSum = memory.largest() * MAX_SHARE_OF_HOLDING;
    // Another codec may not shrink the records at all.
    double maxBytes = addsTimestamps ? (double) memory.largest() / copies
        : recompresses ? maxSum / 2 : maxSum - sent.remaining();
    return new Expansion((int) maxBytes, bytes -> memory.addUpToAll(copies * bytes));
  }
}
