package io.ottla.common.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

/**
 * Decodes the stream format of snappy-java: a 16-byte header followed by length-prefixed blocks. Several streams may be
 * concatenated, and some producers send a single block without a header. The library's own input stream allocates
 * whatever size a block declares, whereas this class checks the size against a limit first.
 */
final class SnappyFrames {
  private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
  private static final int HEADER_BYTES = MAGIC.length + 2 * Integer.BYTES;

  private SnappyFrames() {
  }

  /** The position of a compressed block. */
  private record Block(int at, int size) {
    int end() {
      return at + size;
    }
  }

  /** @param capacity the size of the result if it is known, and otherwise 0 */
  static ByteBuffer decompress(byte[] source, int capacity, int limit) throws IOException {
    byte[] target = new byte[capacity];
    int length = 0;
    for (Block block = first(source); block != null; block = next(source, block.end())) {
      int more = uncompressedSize(source, block, length, limit);
      if (length + more > target.length) {
        target = Arrays.copyOf(target, (int) Math.min(limit, Math.max(length + more, 2L * length)));
      }
      int actual = Snappy.uncompress(source, block.at(), block.size(), target, length);
      if (actual != more) {
        throw new IOException("block decompressed to " + actual + " bytes instead of " + more);
      }
      length += more;
    }
    return ByteBuffer.wrap(target, 0, length).slice();
  }

  /** Returns the uncompressed size that the blocks declare. */
  static int size(byte[] source, int limit) throws IOException {
    int length = 0;
    for (Block block = first(source); block != null; block = next(source, block.end())) {
      length += uncompressedSize(source, block, length, limit);
    }
    return length;
  }

  private static @Nullable Block first(byte[] source) throws IOException {
    return startsStream(source, 0) ? next(source, 0) : new Block(0, source.length);
  }

  /** Returns the first block at or after a position in a stream, or null at the end. */
  private static @Nullable Block next(byte[] source, int from) throws IOException {
    int at = from;
    while (startsStream(source, at)) {
      at += HEADER_BYTES;
    }
    if (at == source.length) {
      return null;
    }
    if (source.length - at < Integer.BYTES) {
      throw new IOException("block length is truncated");
    }
    int size = ByteBuffer.wrap(source).getInt(at);
    at += Integer.BYTES;
    if (size < 0 || size > source.length - at) {
      throw new IOException("block of " + size + " bytes does not fit the remaining " + (source.length - at));
    }
    return new Block(at, size);
  }

  private static boolean startsStream(byte[] source, int at) {
    return source.length - at >= HEADER_BYTES && Arrays.equals(source, at, at + MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /** @param before the uncompressed size of the earlier blocks */
  private static int uncompressedSize(byte[] source, Block block, int before, int limit) throws IOException {
    int size = Snappy.uncompressedLength(source, block.at(), block.size());
    if (size < 0 || size > limit - before) {
      throw RecordCodec.tooLarge(limit);
    }
    return size;
  }
}
