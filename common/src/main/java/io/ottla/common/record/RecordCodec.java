package io.ottla.common.record;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.xerial.snappy.SnappyOutputStream;

/**
 * Compresses and decompresses the records of a batch with the same libraries as Kafka. The input is untrusted:
 * malformed data causes a {@link MalformedBatchException}, and the decompressed size never exceeds the given limit.
 */
final class RecordCodec {
  private static final int MIN_BUFFER_BYTES = 4096;
  private static final int MAX_INITIAL_OUTPUT_BYTES = 1024 * 1024;
  private static final int MEASURING_BUFFER_BYTES = 64 * 1024;
  private static final int EXPECTED_RATIO = 4;

  private RecordCodec() {
  }

  static byte[] compress(Compression type, byte[] bytes, int from, int length) {
    ByteArrayOutputStream target = new ByteArrayOutputStream(Math.min(length / 2, MAX_INITIAL_OUTPUT_BYTES) + 64);
    try (OutputStream compressing = compressing(type, target)) {
      compressing.write(bytes, from, length);
    } catch (IOException e) {
      throw new IllegalStateException("cannot compress into an in-memory buffer", e);
    }
    return target.toByteArray();
  }

  private static OutputStream compressing(Compression type, OutputStream target) throws IOException {
    return switch (type) {
      case GZIP -> new GZIPOutputStream(target);
      case SNAPPY -> new SnappyOutputStream(target);
      case LZ4 -> new LZ4FrameOutputStream(target, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
          LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE);
      case ZSTD -> new ZstdOutputStreamNoFinalizer(target);
      case NONE, UNKNOWN -> throw new IllegalArgumentException(type + " is not a compression codec");
    };
  }

  /**
   * Decompresses the bytes between the buffer's position and limit, without moving either. An unusually large result is
   * measured first, so that its memory is reserved beforehand and allocated only once.
   *
   * @throws RecordsTooLargeException if the result would be larger than the expansion allows
   */
  static ByteBuffer decompress(Compression type, ByteBuffer compressed, Expansion expansion) {
    try {
      return decompress(type, compressed, Expansion.USUAL_BYTES);
    } catch (RecordsTooLargeException e) {
      if (expansion.maxBytes() == Expansion.USUAL_BYTES) {
        throw e;
      }
    }
    int size = size(type, compressed, expansion.maxBytes());
    expansion.reserve().accept(size);
    return decode(type, compressed, source -> type == Compression.SNAPPY ? SnappyFrames.decompress(source, size, size)
        : readAll(open(type, source), size, size));
  }

  /** @throws RecordsTooLargeException if the result would be larger than {@code limit} */
  static ByteBuffer decompress(Compression type, ByteBuffer compressed, int limit) {
    return decode(type, compressed, source -> switch (type) {
      case NONE -> ByteBuffer.wrap(source);
      case SNAPPY -> SnappyFrames.decompress(source, 0, limit);
      default -> readAll(open(type, source), Math.max(MIN_BUFFER_BYTES, (long) EXPECTED_RATIO * source.length), limit);
    });
  }

  private interface Decoder<T> {
    T decode(byte[] source) throws IOException;
  }

  private static <T> T decode(Compression type, ByteBuffer compressed, Decoder<T> decoder) {
    byte[] source = new byte[compressed.remaining()];
    compressed.get(compressed.position(), source);
    try {
      return decoder.decode(source);
    } catch (MalformedBatchException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      // The libraries throw different exception types for invalid input.
      throw new MalformedBatchException("records are not valid " + type + ": " + e.getMessage());
    }
  }

  private static InputStream open(Compression type, byte[] source) throws IOException {
    return switch (type) {
      case GZIP -> new BoundedGzipInput(source);
      // Like Kafka, read only the first frame. The library allocates up to 8 MiB for each frame, however small.
      case LZ4 -> new LZ4FrameInputStream(new ByteArrayInputStream(source), true);
      case ZSTD -> new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(source));
      case UNKNOWN -> throw new MalformedBatchException("the batch has an unknown compression code");
      case NONE, SNAPPY -> throw new IllegalArgumentException(type + " is not read as a stream");
    };
  }

  /** Returns the uncompressed size without allocating it. Fails like {@link #decompress}. */
  static int size(Compression type, ByteBuffer compressed, int limit) {
    return decode(type, compressed,
        source -> type == Compression.SNAPPY ? SnappyFrames.size(source, limit) : size(open(type, source), limit));
  }

  private static int size(InputStream in, int limit) throws IOException {
    try (in) {
      byte[] discarded = new byte[MEASURING_BUFFER_BYTES];
      long size = 0;
      for (int read = 0; read >= 0; read = in.read(discarded, 0, discarded.length)) {
        size += read;
        if (size > limit) {
          throw tooLarge(limit);
        }
      }
      return (int) size;
    }
  }

  private static ByteBuffer readAll(InputStream in, long guess, int limit) throws IOException {
    try (in) {
      byte[] bytes = new byte[(int) Math.min(limit, guess)];
      int length = 0;
      int read = in.read(bytes, 0, bytes.length);
      while (read >= 0) {
        length += read;
        if (length == bytes.length && length == limit) {
          if (in.read() >= 0) {
            throw tooLarge(limit);
          }
          break;
        }
        if (length == bytes.length) {
          bytes = Arrays.copyOf(bytes, (int) Math.min(limit, 2L * length));
        }
        read = in.read(bytes, length, bytes.length - length);
      }
      return ByteBuffer.wrap(bytes, 0, length).slice();
    }
  }

  /** The JDK's stream skips each empty gzip member recursively, so a long run of them would overflow the stack. */
  private static final class BoundedGzipInput extends GZIPInputStream {
    private static final int MAX_DEPTH = 16;

    private int depth;

    BoundedGzipInput(byte[] source) throws IOException {
      super(new ByteArrayInputStream(source));
    }

    @Override
    public int read(byte[] target, int at, int length) throws IOException {
      if (depth == MAX_DEPTH) {
        throw new IOException("too many consecutive members are empty");
      }
      depth++;
      try {
        return super.read(target, at, length);
      } finally {
        depth--;
      }
    }
  }

  static RecordsTooLargeException tooLarge(int limit) {
    return new RecordsTooLargeException("records take more than " + limit + " bytes uncompressed");
  }
}
