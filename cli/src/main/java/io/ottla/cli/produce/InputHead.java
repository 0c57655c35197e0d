package io.ottla.cli.produce;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;

/**
 * How the input begins: the first 8 MiB of a file; of a pipe the first 64 KiB, or less when no more arrives, so that
 * what is written into it now and then is passed on at once.
 *
 * @param whole whether these are all bytes there are
 */
record InputHead(byte[] bytes, boolean whole) {
  private static final int FILE_BYTES = 8 << 20;
  private static final int PIPE_BYTES = 64 << 10;
  private static final int PATIENCE_MS = 20;

  static InputHead read(InputStream in) throws IOException, InterruptedException {
    boolean isFile = in instanceof FileInputStream file && file.getChannel().size() > 0;
    byte[] buffer = new byte[isFile ? FILE_BYTES : PIPE_BYTES];
    int length = 0;
    boolean lineEnded = false;
    while (length < buffer.length) {
      if (!isFile && lineEnded && !arrives(in))
        return new InputHead(Arrays.copyOf(buffer, length), false);
      int count = in.read(buffer, length, buffer.length - length);
      if (count < 0)
        return new InputHead(Arrays.copyOf(buffer, length), true);
      for (int i = length; i < length + count && !lineEnded; i++) {
        lineEnded = buffer[i] == '\n';
      }
      length += count;
    }
    return new InputHead(buffer, false);
  }

  /** What was read and what is still to come. */
  InputStream andRest(InputStream in) {
    InputStream start = new ByteArrayInputStream(bytes);
    return whole ? start : new SequenceInputStream(start, in);
  }

  /**
   * Programs write in pieces; the next one is mostly on its way. The end counts as nothing more, which costs the
   * patience once.
   */
  private static boolean arrives(InputStream in) throws IOException, InterruptedException {
    for (int waited = 0; in.available() == 0; waited++) {
      if (waited == PATIENCE_MS)
        return false;
      Thread.sleep(1);
    }
    return true;
  }
}
