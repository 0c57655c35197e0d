package io.ottla.cli.produce;

import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;

/**
 * The first bytes of the input, which are used to detect its format. For a file, these are the first 8 MiB. For a pipe,
 * they are the first 64 KiB, or fewer if the writer pauses, so that sporadic input is produced without delay.
 *
 * @param whole whether these bytes are the entire input
 */
record InputHead(byte[] bytes, boolean whole) {
  private static final int FILE_BYTES = 8 << 20;
  private static final int PIPE_BYTES = 64 << 10;
  private static final int MAX_WAIT_MS = 20;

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

  /** Returns a stream of these bytes followed by the rest of the input. */
  InputStream andRest(InputStream in) {
    InputStream start = new ByteArrayInputStream(bytes);
    return whole ? start : new SequenceInputStream(start, in);
  }

  /**
   * Waits briefly for more input and returns whether any arrived. Programs write in chunks, so the next chunk usually
   * follows soon. The end of the input looks like a pause, which costs one such wait.
   */
  private static boolean arrives(InputStream in) throws IOException, InterruptedException {
    for (int waited = 0; in.available() == 0; waited++) {
      if (waited == MAX_WAIT_MS)
        return false;
      Thread.sleep(1);
    }
    return true;
  }
}
