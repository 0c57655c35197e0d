package io.ottla.controller.storage;

import io.ottla.formats.security.Digests;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * A buffered output stream for a snapshot file that also counts lines and computes the digest. It flushes the file
 * periodically, so that the final flush is short and log flushes do not queue behind a whole large snapshot.
 */
final class SnapshotOutput extends OutputStream {
  /** The number of unflushed bytes that triggers a flush. */
  static final int FLUSH_EVERY_BYTES = 8 * 1024 * 1024;
  private static final int BUFFER_BYTES = 64 * 1024;

  private final DiskFile file;
  private final MessageDigest digest = Digests.sha256();
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private long position;
  private long flushedTo;
  private long lines;
  private byte lastByte = '\n';
  private boolean failed;

  SnapshotOutput(DiskFile file) {
    this.file = file;
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    int from = offset;
    int left = length;
    while (left > 0) {
      int count = Math.min(left, buffer.remaining());
      buffer.put(bytes, from, count);
      from += count;
      left -= count;
      if (!buffer.hasRemaining()) {
        drain();
      }
    }
  }

  private void drain() {
    byte[] bytes = buffer.array();
    int count = buffer.position();
    for (int i = 0; i < count; i++) {
      if (bytes[i] == '\n') {
        lines++;
      }
    }
    if (count > 0) {
      lastByte = bytes[count - 1];
    }
    digest.update(bytes, 0, count);
    failed = true;
    file.write(buffer.flip(), position);
    position += count;
    if (position - flushedTo >= FLUSH_EVERY_BYTES) {
      file.flush();
      flushedTo = position;
    }
    failed = false;
    buffer.clear();
  }

  /** Returns whether a disk operation has failed, as opposed to the code that serializes the metadata. */
  boolean failed() {
    return failed;
  }

  /** Returns the number of bytes written so far, including buffered bytes. */
  long position() {
    return position + buffer.position();
  }

  /** Writes the footer, flushes the file, and returns the footer's position. */
  long finish() {
    drain();
    if (lastByte != '\n') {
      throw new IllegalArgumentException("the last line of a snapshot's state does not end with a line feed");
    }
    long end = position;
    byte[] footer = SnapshotFormat
        .footer(new SnapshotFormat.Footer(lines - 1, HexFormat.of().formatHex(digest.digest())));
    write(footer, 0, footer.length);
    drain();
    failed = true;
    file.flush();
    failed = false;
    return end;
  }
}
