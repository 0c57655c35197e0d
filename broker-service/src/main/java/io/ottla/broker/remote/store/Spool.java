package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Content;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects content of an unknown length for one upload. The bytes beyond a limit go to a temporary file, which does not
 * outlive the process. The content can be opened only once. Not thread-safe.
 */
final class Spool implements Content, AutoCloseable {
  private final long memoryBytes;
  private final List<InputStream> parts = new ArrayList<>();
  private @Nullable FileChannel overflow;
  private long length;

  Spool(long memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  /** Appends a heap buffer, which the caller must not change afterwards. */
  void add(ByteBuffer part) {
    length += part.remaining();
    if (length <= memoryBytes) {
      parts.add(new ByteArrayInputStream(part.array(), part.arrayOffset() + part.position(), part.remaining()));
      return;
    }
    try {
      if (overflow == null) {
        overflow = FileChannel.open(Files.createTempFile("upload", ".spool"), StandardOpenOption.READ,
            StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        parts.add(Channels.newInputStream(overflow));
      }
      for (ByteBuffer rest = part.duplicate(); rest.hasRemaining();) {
        overflow.write(rest);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "The broker cannot write a temporary file in " + System.getProperty("java.io.tmpdir") + ": " + e, e);
    }
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public InputStream open() throws IOException {
    if (overflow != null) {
      overflow.position(0);
    }
    return new SequenceInputStream(Collections.enumeration(parts));
  }

  @Override
  public void close() {
    try {
      if (overflow != null) {
        overflow.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
