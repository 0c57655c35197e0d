package io.ottla.broker.log;

/**
 * The offsets and the total size of the batches of a completed append.
 *
 * @param nextOffset the log end offset after the append
 */
public record AppendResult(long baseOffset, long nextOffset, int batches, int sizeInBytes) {
  public long lastOffset() {
    return nextOffset - 1;
  }
}
