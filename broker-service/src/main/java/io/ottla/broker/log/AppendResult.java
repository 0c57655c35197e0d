package io.ottla.broker.log;

/**
 * The offsets and the size of a completed append.
 *
 * @param baseOffset the offset of the first appended record
 * @param nextOffset the log end offset after the append
 * @param batches the number of appended batches
 * @param sizeInBytes the total size of those batches
 */
public record AppendResult(long baseOffset, long nextOffset, int batches, int sizeInBytes) {
  public long lastOffset() {
    return nextOffset - 1;
  }
}
