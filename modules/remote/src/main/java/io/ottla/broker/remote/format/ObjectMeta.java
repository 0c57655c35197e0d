package io.ottla.broker.remote.format;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.common.record.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The {@code .meta} object of a {@link RemoteObject}: a sparse index by offset and time, the leader epochs, every
 * aborted transaction that overlaps the object, and a CRC32C for each chunk. The chunks have checksums because a
 * batch's own checksum omits its base offset and leader epoch.
 *
 * <p>This class is an immutable view of the stored bytes, which are big-endian: a header, the four tables, and a CRC32C
 * of everything before it.
 */
public final class ObjectMeta {
  /** "OTM" and the version. */
  static final int MAGIC = 0x4F544D01;
  static final int HEADER_BYTES = 48;
  /** The base offset and position of a batch, and the largest timestamp before that position. */
  static final int INDEX_ENTRY_BYTES = 24;
  static final int EPOCH_BYTES = 12;
  static final int ABORT_BYTES = 32;
  private static final int BASE_OFFSET = 4;
  private static final int END_OFFSET = 12;
  private static final int SIZE = 20;
  private static final int CHUNK_BYTES = 28;
  private static final int CHUNKS = 32;
  private static final int INDEX_ENTRIES = 36;
  private static final int EPOCHS = 40;
  private static final int ABORTS = 44;

  private final ByteBuffer bytes;
  private final int indexAt;
  private final int epochsAt;
  private final int abortsAt;

  private ObjectMeta(ByteBuffer bytes) {
    this.bytes = bytes;
    indexAt = HEADER_BYTES + Integer.BYTES * bytes.getInt(CHUNKS);
    epochsAt = indexAt + INDEX_ENTRY_BYTES * bytes.getInt(INDEX_ENTRIES);
    abortsAt = epochsAt + EPOCH_BYTES * bytes.getInt(EPOCHS);
  }

  /**
   * Validates the content of the object's {@code .meta}. The caller must not change the array afterwards.
   *
   * @throws RemoteFormatException if the content is corrupt or describes another object
   */
  public static ObjectMeta decode(byte[] content, RemoteObject object) {
    ObjectMeta meta = decode(content);
    RemoteFormatException.require(meta.bytes.getLong(BASE_OFFSET) == object.baseOffset()
        && meta.endOffset() == object.endOffset() && meta.bytes.getLong(SIZE) == object.size(),
        "the offsets or the size differ from those in the manifest");
    return meta;
  }

  /** Like {@link #decode(byte[], RemoteObject)}, for an object that no manifest names. */
  public static ObjectMeta decode(byte[] content) {
    ByteBuffer bytes = ByteBuffer.wrap(content);
    int end = content.length - Integer.BYTES;
    RemoteFormatException.require(end >= HEADER_BYTES && bytes.getInt(end) == crc(bytes.slice(0, end)),
        "the checksum does not match");
    RemoteFormatException.require(bytes.getInt(0) == MAGIC, "the format is unknown");
    long tables = Integer.BYTES * count(bytes, CHUNKS) + INDEX_ENTRY_BYTES * count(bytes, INDEX_ENTRIES)
        + EPOCH_BYTES * count(bytes, EPOCHS) + ABORT_BYTES * count(bytes, ABORTS);
    RemoteFormatException.require(HEADER_BYTES + tables == end && bytes.getInt(INDEX_ENTRIES) > 0
        && bytes.getInt(CHUNK_BYTES) > 0
        && bytes.getInt(CHUNKS) == Math.ceilDiv(bytes.getLong(SIZE), bytes.getInt(CHUNK_BYTES)),
        "the tables have invalid sizes");
    return new ObjectMeta(bytes);
  }

  private static long count(ByteBuffer bytes, int at) {
    return Integer.toUnsignedLong(bytes.getInt(at));
  }

  static int crc(ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(content.duplicate());
    return (int) crc.getValue();
  }

  /** Returns the stored form. */
  public byte[] encode() {
    byte[] content = new byte[bytes.capacity()];
    bytes.get(0, content);
    return content;
  }

  /** Returns the offset after the object's last record. */
  public long endOffset() {
    return bytes.getLong(END_OFFSET);
  }

  /** Returns the heap that this instance holds, for the accounting of a cache. */
  public int heapBytes() {
    return bytes.capacity();
  }

  /** Returns the size of every chunk but the last. */
  public int chunkBytes() {
    return bytes.getInt(CHUNK_BYTES);
  }

  public int chunks() {
    return bytes.getInt(CHUNKS);
  }

  public int chunkLength(int chunk) {
    return (int) Math.min(chunkBytes(), bytes.getLong(SIZE) - (long) chunk * chunkBytes());
  }

  public int crc(int chunk) {
    return bytes.getInt(HEADER_BYTES + Integer.BYTES * chunk);
  }

  /** Returns whether the remaining bytes of the buffer are the chunk. Does not change the buffer's position. */
  public boolean isValid(int chunk, ByteBuffer content) {
    return content.remaining() == chunkLength(chunk) && crc(content) == crc(chunk);
  }

  /** Returns the position of a batch at or before the batch that contains the offset. */
  public long positionOfOffset(long offset) {
    return lastPositionWhere(entry -> bytes.getLong(entry) <= offset);
  }

  /** Returns the position of a batch before which no record has the timestamp or a later one. */
  public long positionOfTimestamp(long timestamp) {
    return lastPositionWhere(entry -> bytes.getLong(entry + 2 * Long.BYTES) < timestamp);
  }

  /** Returns the largest timestamp before the last indexed batch, or -1 if there is none. */
  public long maxIndexedTimestamp() {
    return bytes.getLong(epochsAt - Long.BYTES);
  }

  private long lastPositionWhere(IntPredicate matches) {
    int low = 0;
    int high = bytes.getInt(INDEX_ENTRIES) - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (matches.test(indexAt + middle * INDEX_ENTRY_BYTES)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return bytes.getLong(indexAt + low * INDEX_ENTRY_BYTES + Long.BYTES);
  }

  /** Returns the leader epochs of the batches. The first entry starts at the object's base offset. */
  public List<EpochEntry> epochs() {
    return table(EPOCHS, epochsAt, EPOCH_BYTES, _ -> true,
        at -> new EpochEntry(bytes.getInt(at), bytes.getLong(at + Integer.BYTES)));
  }

  /**
   * Returns the aborted transactions that overlap {@code [fromOffset, toOffset)} within this object, in the order of
   * their markers. A marker can be in a later object.
   */
  public List<AbortedTransaction> aborted(long fromOffset, long toOffset) {
    return table(ABORTS, abortsAt, ABORT_BYTES,
        at -> bytes.getLong(at + 8) < toOffset && bytes.getLong(at + 16) >= fromOffset,
        at -> new AbortedTransaction(bytes.getLong(at), bytes.getLong(at + 8), bytes.getLong(at + 16),
            bytes.getLong(at + 24)));
  }

  private <T> List<T> table(int countAt, int start, int entryBytes, IntPredicate matches, IntFunction<T> entry) {
    return IntStream.range(0, bytes.getInt(countAt)).map(i -> start + i * entryBytes).filter(matches).mapToObj(entry)
        .toList();
  }
}
