package io.ottla.common.record;

/**
 * The limits that a leader enforces when it appends a batch.
 *
 * @param maxBatchBytes the maximum batch size ({@code max.message.bytes})
 * @param times the rules for record timestamps
 * @param keysRequired whether every record needs a key, as in a compacted topic
 * @param maxUncompressedBytes the maximum size of a compressed batch's records
 */
public record AppendLimits(int maxBatchBytes, TimestampRules times, boolean keysRequired, int maxUncompressedBytes) {
  /** Allows batches of 1 MiB and timestamps up to one hour in the future. */
  public static final AppendLimits DEFAULT = new AppendLimits(1024 * 1024 + BatchFormat.LENGTH_PREFIX, 3_600_000);

  /** Creates limits that allow records without a key and timestamps arbitrarily far in the past. */
  public AppendLimits(int maxBatchBytes, long maxTimestampAheadMs) {
    this(maxBatchBytes, new TimestampRules(false, Long.MAX_VALUE, maxTimestampAheadMs), false);
  }

  /** Creates limits under which compression never causes the rejection of a batch. */
  public AppendLimits(int maxBatchBytes, TimestampRules times, boolean keysRequired) {
    this(maxBatchBytes, times, keysRequired, Math.max(maxBatchBytes, Expansion.USUAL_BYTES));
  }

  public AppendLimits {
    if (maxBatchBytes < BatchFormat.RECORDS) {
      throw new IllegalArgumentException(
          "the maximum batch size is smaller than a batch header: " + maxBatchBytes + " bytes");
    }
  }
}
