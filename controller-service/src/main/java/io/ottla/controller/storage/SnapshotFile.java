package io.ottla.controller.storage;

import io.ottla.controller.raft.Snapshot;
import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The layout of a valid snapshot file: a JSON header line, the lines of the state, and a JSON footer line with the
 * digest of all preceding bytes.
 *
 * @param snapshot the snapshot's id, voters and size
 * @param clusterId the cluster whose metadata the file holds
 * @param stateStart the position of the state's first byte
 * @param stateEnd the position of the footer
 */
record SnapshotFile(Snapshot snapshot, String clusterId, long stateStart, long stateEnd) {
  private static final int BUFFER_BYTES = 64 * 1024;

  /**
   * Verifies a snapshot file by reading all of it, one buffer at a time.
   *
   * @param path the file's path, for use in messages
   * @throws CorruptSnapshotException if the file is incomplete or corrupt
   */
  static SnapshotFile validate(String path, DiskFile file) throws CorruptSnapshotException {
    long size = file.size();
    long footerStart = footerStart(file, size);
    SnapshotFormat.Footer footer = SnapshotFormat.readFooter(bytes(file, footerStart, (int) (size - footerStart)));
    long lines = checkDigest(file, footerStart, footer);
    byte[] head = bytes(file, 0, (int) Math.min(footerStart, SnapshotFormat.MAX_HEADER_BYTES));
    int headerEnd = indexOfLineFeed(head) + 1;
    if (headerEnd == 0 || lines - 1 != footer.records()) {
      throw new CorruptSnapshotException("does not have the number of lines that its footer specifies");
    }
    SnapshotFormat.Header header = SnapshotFormat.readHeader(path, Arrays.copyOf(head, headerEnd));
    return new SnapshotFile(new Snapshot(header.id(), header.voters(), size), header.clusterId(), headerEnd,
        footerStart);
  }

  private static long footerStart(DiskFile file, long size) throws CorruptSnapshotException {
    int length = (int) Math.min(size, SnapshotFormat.MAX_FOOTER_BYTES);
    byte[] tail = bytes(file, size - length, length);
    if (length == 0 || tail[length - 1] != '\n') {
      throw new CorruptSnapshotException("does not end with a footer");
    }
    int start = length - 1;
    while (start > 0 && tail[start - 1] != '\n') {
      start--;
    }
    return size - length + start;
  }

  private static long checkDigest(DiskFile file, long end, SnapshotFormat.Footer footer)
      throws CorruptSnapshotException {
    MessageDigest digest = Digests.sha256();
    ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    long lines = 0;
    for (long position = 0; position < end; position += buffer.limit()) {
      buffer.clear().limit((int) Math.min(BUFFER_BYTES, end - position));
      fill(file, buffer, position);
      for (int i = 0; i < buffer.limit(); i++) {
        if (buffer.get(i) == '\n') {
          lines++;
        }
      }
      digest.update(buffer);
    }
    if (!HexFormat.of().formatHex(digest.digest()).equals(footer.sha256())) {
      throw new CorruptSnapshotException("does not match its digest");
    }
    return lines;
  }

  private static byte[] bytes(DiskFile file, long position, int length) throws CorruptSnapshotException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    fill(file, bytes, position);
    return bytes.array();
  }

  /** Fills the buffer up to its limit and flips it. */
  private static void fill(DiskFile file, ByteBuffer bytes, long position) throws CorruptSnapshotException {
    if (file.read(bytes, position) < bytes.limit()) {
      throw new CorruptSnapshotException("was truncated while it was being read");
    }
    bytes.flip();
  }

  private static int indexOfLineFeed(byte[] bytes) {
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        return i;
      }
    }
    return -1;
  }

  /** Thrown if a snapshot file is incomplete or corrupt. The message is worded to follow the file's name. */
  static final class CorruptSnapshotException extends Exception {
    private static final long serialVersionUID = 1L;

    CorruptSnapshotException(String found) {
      super(found);
    }

    /** Returns the description of the problem. Unlike {@link #getMessage}, it is never null. */
    String found() {
      return String.valueOf(getMessage());
    }
  }
}
