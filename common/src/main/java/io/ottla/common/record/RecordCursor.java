package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight iterator over the records of one batch, which allocates no object per record. A compressed batch is
 * decompressed completely first. The cursor throws {@link MalformedBatchException} if a field extends beyond its record
 * or a record beyond its batch. It is not thread-safe, and the batch's bytes must not change while it is in use.
 *
 * <p>The cursor hides the header that holds a guarded batch's marker (see {@link GuardFormat}).
 */
public final class RecordCursor {
  private static final int NULL_SIZE = -1;

  private final Varint.Reader records;
  private final long baseOffset;
  private final long baseTimestamp;
  /** Whether the batch uses LogAppendTime, in which case every record has the batch's maximum timestamp. */
  private final boolean appendTime;
  private final boolean guarded;
  private final long maxTimestamp;
  private final int count;
  private int index = -1;
  private int offsetDelta;
  private long timestampDelta;
  private int keySize;
  private int keyAt;
  private int valueSize;
  private int valueAt;
  private int headerCount;
  private int headersAt;
  private int restAt;
  /** The end of the visible headers. The marker, if the record has one, lies between this position and the end. */
  private int headersEnd;
  private int end;

  /** Opens a batch that a leader has validated. */
  RecordCursor(ByteBuffer buffer, int at) {
    this(buffer, at, Expansion.VALIDATED);
  }

  RecordCursor(ByteBuffer buffer, int at, Expansion expansion) {
    Compression compression = Compression.ofAttributes(BatchFormat.attributes(buffer, at));
    ByteBuffer stored = buffer.slice(at + BatchFormat.RECORDS,
        BatchFormat.sizeInBytes(buffer, at) - BatchFormat.RECORDS);
    records = new Varint.Reader(compression == Compression.NONE ? stored
        : RecordCodec.decompress(compression, stored, expansion));
    baseOffset = BatchFormat.baseOffset(buffer, at);
    baseTimestamp = buffer.getLong(at + BatchFormat.BASE_TIMESTAMP);
    appendTime = (BatchFormat.attributes(buffer, at) & BatchFormat.LOG_APPEND_TIME_BIT) != 0;
    guarded = BatchFormat.isGuarded(buffer, at);
    maxTimestamp = BatchFormat.maxTimestamp(buffer, at);
    count = BatchFormat.count(buffer, at);
  }

  /** Advances to the next record. After the last record, checks that no bytes remain and returns false. */
  public boolean next() {
    if (index + 1 >= count) {
      require(records.remaining() == 0, "bytes follow the last record");
      return false;
    }
    index++;
    int size = records.readInt();
    require(size >= 0 && size <= records.remaining(), "record size runs past the batch");
    end = records.position + size;
    require(size > 0, "record is empty");
    records.position++; // attributes, unused
    timestampDelta = records.readLong();
    offsetDelta = records.readInt();
    restAt = records.position;
    keySize = readSize();
    keyAt = skip(keySize);
    valueSize = readSize();
    valueAt = skip(valueSize);
    headerCount = records.readInt();
    headersAt = records.position;
    require(headerCount >= 0, "header count is negative");
    boolean marked = guarded && index == 0;
    if (marked) {
      require(headerCount > 0, "the first record of a guarded batch has no marker");
      headerCount--;
    }
    for (int i = 0; i < headerCount; i++) {
      skipHeader();
    }
    headersEnd = records.position;
    if (marked) {
      skipHeader();
    }
    require(records.position == end, "record length does not match its size field");
    return true;
  }

  private void skipHeader() {
    int headerKeySize = readSize();
    require(headerKeySize >= 0, "header key is null");
    skip(headerKeySize);
    skip(readSize());
  }

  /** Returns the marker that the current record stores, or null if it stores no valid marker. */
  @Nullable
  WriteGuard guard() {
    if (headersEnd == end) {
      return null;
    }
    records.position = headersEnd; // Reading the last header restores the position to the end of the record.
    skip(readSize());
    int size = Math.max(0, readSize());
    return GuardFormat.read(ByteBuffer.wrap(records.bytes, skip(size), size));
  }

  /** Returns the record's offset relative to the batch's base offset. */
  public int offsetDelta() {
    return offsetDelta;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /** Returns the timestamp in milliseconds since the epoch, or -1 if the record has none. */
  public long timestamp() {
    return appendTime ? maxTimestamp : baseTimestamp + timestampDelta;
  }

  /** Returns the size of the key, or -1 for a null key. */
  public int keySize() {
    return keySize;
  }

  /** Returns the size of the value, or -1 for a null value. */
  public int valueSize() {
    return valueSize;
  }

  int headerCount() {
    return headerCount;
  }

  /** Returns the uncompressed size of the records that follow the current one. */
  public int remainingBytes() {
    return records.remaining();
  }

  /** Returns a copy of the key. */
  public byte @Nullable [] key() {
    return copy(keyAt, keySize);
  }

  /** Returns a copy of the value. */
  public byte @Nullable [] value() {
    return copy(valueAt, valueSize);
  }

  /** Returns the key without copying it. The caller must not modify its bytes. */
  public @Nullable ByteBuffer keyView() {
    return keySize < 0 ? null : ByteBuffer.wrap(records.bytes, keyAt, keySize);
  }

  /** Returns the value without copying it. The caller must not modify its bytes. */
  public @Nullable ByteBuffer valueView() {
    return valueSize < 0 ? null : ByteBuffer.wrap(records.bytes, valueAt, valueSize);
  }

  /** Returns copies of the headers, in order. */
  public List<Header> headers() {
    if (headerCount == 0) {
      return List.of();
    }
    List<Header> headers = new ArrayList<>(headerCount);
    records.position = headersAt;
    for (int i = 0; i < headerCount; i++) {
      int nameSize = readSize();
      String name = new String(records.bytes, skip(nameSize), nameSize, StandardCharsets.UTF_8);
      int size = readSize();
      headers.add(new Header(name, copy(skip(size), size)));
    }
    records.position = end;
    return headers;
  }

  /** Returns a copy of the current record as an object. */
  public Record record() {
    return new Record(offset(), timestamp(), key(), value(), headers());
  }

  /** Copies the key and then the value into {@code target}. */
  void copyPayload(byte[] target, int at) {
    int keyBytes = Math.max(0, keySize);
    System.arraycopy(records.bytes, keyAt, target, at, keyBytes);
    System.arraycopy(records.bytes, valueAt, target, at + keyBytes, Math.max(0, valueSize));
  }

  /**
   * Returns the encoded size of the key, value and headers: the part of a record after its offset and timestamp.
   *
   * @param guardHeader the encoded header that replaces the record's marker; empty for none
   */
  int restSize(byte[] guardHeader) {
    return payloadSize() + Varint.sizeOfInt(headerCountWith(guardHeader)) + headersEnd - headersAt + guardHeader.length;
  }

  /** Copies the encoded key, value and headers into {@code target}; see {@link #restSize}. */
  void copyRest(byte[] target, int at, byte[] guardHeader) {
    System.arraycopy(records.bytes, restAt, target, at, payloadSize());
    int to = Varint.putInt(target, at + payloadSize(), headerCountWith(guardHeader));
    System.arraycopy(records.bytes, headersAt, target, to, headersEnd - headersAt);
    System.arraycopy(guardHeader, 0, target, to + headersEnd - headersAt, guardHeader.length);
  }

  private int payloadSize() {
    return valueAt + Math.max(0, valueSize) - restAt;
  }

  private int headerCountWith(byte[] guardHeader) {
    return headerCount + (guardHeader.length > 0 ? 1 : 0);
  }

  private int readSize() {
    int size = records.readInt();
    require(size >= NULL_SIZE && size <= end - records.position, "a field runs past its record");
    return size;
  }

  private int skip(int size) {
    int at = records.position;
    records.position += Math.max(size, 0);
    return at;
  }

  private byte @Nullable [] copy(int at, int size) {
    if (size < 0) {
      return null;
    }
    byte[] bytes = new byte[size];
    System.arraycopy(records.bytes, at, bytes, 0, size);
    return bytes;
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new MalformedBatchException(problem + " (batch at offset " + baseOffset + ", record " + index + ")");
    }
  }
}
