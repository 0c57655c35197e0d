package io.ottla.controller.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The log's flush checkpoint: a small file with the facts that recovery cannot derive from the log itself. The file is
 * overwritten in place, within one sector. Its 32 bytes are: index i64, kept i64, segment i64, crc i32 of these fields,
 * and four unused bytes. A corrupt file is treated as empty. The file records:
 * <ul>
 * <li>The index up to which the log has been flushed, and the base index of the newest segment. Both are written only
 * after the fact, which lets recovery distinguish a torn tail from the loss of flushed entries.
 * <li>The last index to keep, while a truncation is in progress. Later entries may be torn although they had been
 * flushed, because a file system zeroes the data after the new end of a file before the new size is durable. Recovery
 * finishes the truncation regardless of the data that it finds there.
 * </ul>
 */
final class RecoveryPoint implements AutoCloseable {
  static final String NAME = "durable-hint";
  private static final int BYTES = 32;
  private static final int CRC_AT = 24;
  private static final Content NOTHING = new Content(0, Content.NO_TRUNCATION, 0);

  private final DiskFile file;
  private Content content;

  /**
   * The fields of the checkpoint file.
   *
   * @param index the index up to which the log has been flushed
   * @param kept the last index to keep in a possibly unfinished truncation, or {@link #NO_TRUNCATION} for none
   * @param segment the base index of the newest known segment
   */
  private record Content(long index, long kept, long segment) {
    private static final long NO_TRUNCATION = -1;
  }

  private RecoveryPoint(DiskFile file, Content content) {
    this.file = file;
    this.content = content;
  }

  static RecoveryPoint open(Directory directory) {
    DiskFile file;
    if (directory.exists(NAME)) {
      // After a process crash, the disk may hold older content than the page cache, so rewrite the file.
      file = directory.rewrite(NAME);
    } else {
      file = directory.open(NAME);
      directory.flush();
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    boolean whole = file.read(bytes, 0) == BYTES && bytes.getInt(CRC_AT) == crc(bytes);
    return new RecoveryPoint(file,
        whole ? new Content(bytes.getLong(0), bytes.getLong(8), bytes.getLong(16)) : NOTHING);
  }

  /** Returns the flushed index in the directory's checkpoint file, or 0 without one. Does not create or change it. */
  static long indexIn(Directory directory) {
    if (!directory.exists(NAME)) {
      return 0;
    }
    try (RecoveryPoint recoveryPoint = open(directory)) {
      return recoveryPoint.index();
    }
  }

  /** Returns the index up to which the log is known to have been flushed. */
  long index() {
    return content.index();
  }

  /** Returns the base index of the newest segment known to have existed, or 0 if it is unknown. */
  long segment() {
    return content.segment();
  }

  /** Returns the last index to keep in a possibly unfinished truncation, or {@link Long#MAX_VALUE} if there is none. */
  long truncatedTo() {
    return content.kept() == Content.NO_TRUNCATION ? Long.MAX_VALUE : content.kept();
  }

  /** Records the flushed index and the newest segment. Needs no fsync, because the older content remains true. */
  void advance(long durableIndex, long segment) {
    if (durableIndex > content.index() || segment > content.segment()) {
      write(new Content(Math.max(durableIndex, content.index()), Content.NO_TRUNCATION,
          Math.max(segment, content.segment())));
    }
  }

  /** Does the same as {@link #advance}, and then flushes the file. */
  void advanceDurably(long durableIndex, long segment) {
    advance(durableIndex, segment);
    file.flush();
  }

  /**
   * Durably lowers the checkpoint before a snapshot that ends at the given index replaces the log, so that recovery
   * does not report the later entries as lost.
   */
  void moveBack(long durableIndex) {
    write(new Content(Math.min(content.index(), durableIndex), Content.NO_TRUNCATION, 0));
    file.flush();
  }

  /** Durably records that the entries after {@code keep} and the segments after the given one will be truncated. */
  void beginTruncation(long keep, long segment) {
    write(new Content(Math.min(content.index(), keep), keep, Math.min(content.segment(), segment)));
    file.flush();
  }

  /** Durably clears the truncation record. Must be called after the truncation is durable and before any append. */
  void endTruncation() {
    if (content.kept() != Content.NO_TRUNCATION) {
      write(new Content(content.index(), Content.NO_TRUNCATION, content.segment()));
      file.flush();
    }
  }

  private void write(Content changed) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(changed.index()).putLong(changed.kept())
        .putLong(changed.segment());
    bytes.putInt(crc(bytes)).putInt(0).flip();
    file.write(bytes, 0);
    content = changed;
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, CRC_AT));
    return (int) crc.getValue();
  }

  @Override
  public void close() {
    file.close();
  }
}
