package io.ottla.broker.http.api;

import com.github.luben.zstd.ZstdIOException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/** A {@code Content-Encoding} of request bodies. */
enum ContentCoding {
  GZIP,
  /** The zlib format, or the raw deflate stream that some clients send under the same name. */
  DEFLATE,
  ZSTD;

  private static final int BUFFER_BYTES = 8 * 1024;
  /** The window of zstd's default level (2 MiB), and the largest that HTTP allows (8 MiB, RFC 9659). */
  private static final int USUAL_WINDOW_LOG = 21;
  private static final int MAX_WINDOW_LOG = 23;
  /** A zstd frame starts with four magic bytes, a descriptor, and a window size unless it is a single segment. */
  private static final int HEAD_BYTES = 6;

  /** Returns the coding that the header names, or null if the body is not compressed. */
  static @Nullable ContentCoding of(@Nullable String header) {
    ContentCoding found = null;
    for (String name : header == null ? new String[0] : header.split(",", -1)) {
      ContentCoding coding = switch (name.strip().toLowerCase(Locale.ROOT)) {
        case "", "identity" -> null;
        case "gzip", "x-gzip" -> GZIP;
        case "deflate" -> DEFLATE;
        case "zstd" -> ZSTD;
        default -> throw unsupported(header);
      };
      if (coding != null && found != null) {
        throw unsupported(header);
      }
      found = coding == null ? found : coding;
    }
    return found;
  }

  private static OttlaException unsupported(@Nullable String header) {
    return ErrorCode.UNSUPPORTED_MEDIA_TYPE.exception("Content-Encoding '" + header + "' is not supported; send the "
        + "body as gzip, deflate or zstd, or uncompressed.");
  }

  /** Returns the error for a body that this coding cannot decode. */
  OttlaException malformed() {
    String name = name().toLowerCase(Locale.ROOT);
    return ErrorCode.MALFORMED_BODY.exception("The request has Content-Encoding " + name + ", but its body is "
        + "truncated or not valid " + name + (this == ZSTD ? ", or needs a window of more than 8 MiB." : "."));
  }

  /**
   * Returns the decompressed body. Invalid input causes a {@link ZipException} or an {@link java.io.EOFException}. The
   * caller must close the stream, which has native memory.
   *
   * @param memory is charged with the decoder's window until the stream is closed
   */
  InputStream open(InputStream body, HeldMemory memory) throws IOException {
    if (this == GZIP) {
      return new GZIPInputStream(body, BUFFER_BYTES);
    }
    PushbackInputStream in = new PushbackInputStream(body, HEAD_BYTES);
    byte[] head = in.readNBytes(this == ZSTD ? HEAD_BYTES : 2);
    in.unread(head);
    if (this == DEFLATE) {
      return new DeflateInput(in, head.length == 2 && isZlib(head[0] & 0xff, head[1] & 0xff));
    }
    int windowLog = head.length == HEAD_BYTES && hasUsualWindow(head) ? USUAL_WINDOW_LOG : MAX_WINDOW_LOG;
    memory.add(1L << windowLog);
    return new ZstdInput(new ZstdInputStreamNoFinalizer(in).setLongMax(windowLog), 1L << windowLog, memory);
  }

  private static boolean isZlib(int method, int flags) {
    return (method & 0x8f) == 8 && (method << 8 | flags) % 31 == 0;
  }

  private static boolean hasUsualWindow(byte[] head) {
    if (head[0] != 0x28) {
      return false; // a skippable frame
    }
    boolean singleSegment = (head[4] & 0x20) != 0;
    // The window of a single segment is its content, which is small if the size field has at most two bytes.
    return singleSegment ? (head[4] & 0x80) == 0 : (head[5] & 0xff) <= (USUAL_WINDOW_LOG - 10) << 3;
  }

  /** Fails where the JDK's stream would silently end early: at a preset dictionary, and before trailing bytes. */
  private static final class DeflateInput extends InflaterInputStream {
    DeflateInput(InputStream body, boolean zlib) {
      super(body, new Inflater(!zlib), BUFFER_BYTES);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = super.read(bytes, from, length);
      if (count < 0 && (!inf.finished() || inf.getRemaining() > 0 || in.read() >= 0)) {
        throw new ZipException("the body is not exactly one deflate stream");
      }
      return count;
    }

    @Override
    public void close() throws IOException {
      inf.end();
      super.close();
    }
  }

  private static final class ZstdInput extends FilterInputStream {
    private final HeldMemory memory;
    private long windowBytes;

    ZstdInput(InputStream decoder, long windowBytes, HeldMemory memory) {
      super(decoder);
      this.windowBytes = windowBytes;
      this.memory = memory;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      try {
        return in.read(bytes, from, length);
      } catch (ZstdIOException e) {
        throw new ZipException(e.getMessage());
      }
    }

    @Override
    public void close() throws IOException {
      memory.add(-windowBytes);
      windowBytes = 0;
      super.close();
    }
  }
}
