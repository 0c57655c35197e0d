package io.ottla.broker.remote.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * A request body that yields the CPU between slices. A virtual thread encrypts it (see {@link AbortableUploads}), and
 * would otherwise keep its carrier from client requests and heartbeats for as long as the socket accepts bytes.
 */
final class YieldingBody extends FilterInputStream {
  private static final int SLICE_BYTES = 64 * 1024;

  private int sliceLeft = SLICE_BYTES;

  YieldingBody(InputStream in) {
    super(in);
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (sliceLeft == 0) {
      sliceLeft = SLICE_BYTES;
      if (Thread.currentThread().isVirtual()) {
        Thread.yield();
      }
    }
    int count = in.read(target, offset, Math.min(length, sliceLeft));
    sliceLeft -= Math.max(0, count);
    return count;
  }
}
