package io.ottla.broker.remote.read;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.common.disk.DirectoryMode;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the chunk cache, one for each chunk. They are never flushed, and never outlive the process. Thread-safe;
 * methods block, and must run on platform threads.
 */
final class ChunkFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkFiles.class);
  private static final String SUFFIX = ".chunk";
  /** Protects the records even in a shared directory, whose mode the broker cannot change. */
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
  /** Small enough for the CPU's cache. The JDK also keeps a direct buffer of this size for each thread. */
  private static final int COPY_BYTES = 128 * 1024;

  /** A file whose content has matched the object's checksums. */
  record Stored(Path path, int length) {}

  private final Path directory;
  private final AtomicLong names = new AtomicLong();
  private volatile boolean emptied;

  ChunkFiles(Path directory) {
    this.directory = directory;
  }

  /**
   * Closes an existing directory to other accounts and deletes the chunks of earlier processes, unless that is done.
   * Other files stay, in case of a wrong setting.
   */
  void prepare() {
    if (emptied) {
      return;
    }
    synchronized (this) {
      if (!emptied && Files.isDirectory(directory)) {
        DirectoryMode.restrictOrWarn(directory);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
          files.forEach(ChunkFiles::delete);
        } catch (IOException | RuntimeException e) {
          LOG.warn("event=remote_cache_not_emptied dir={} reason=\"{}\"", directory, e.toString());
        }
      }
      emptied = true;
    }
  }

  /**
   * Copies a chunk from a stream to a new file, and verifies it.
   *
   * @throws BucketException if the stream fails or has other content
   * @throws UncheckedIOException if the file cannot be written
   */
  Stored write(Chunk chunk, InputStream in, ObjectMeta meta) {
    prepare();
    Path path = directory.resolve(names.incrementAndGet() + SUFFIX);
    boolean complete = false;
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
        DirectoryMode.restrictOrWarn(directory);
      }
      try (FileChannel file =
          FileChannel.open(path, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), OWNER_ONLY)) {
        copy(chunk, in, meta, file);
      }
      complete = true;
      return new Stored(path, chunk.length());
    } catch (IOException e) {
      throw new UncheckedIOException("The broker cannot write to its chunk cache in " + directory + ": " + e, e);
    } finally {
      if (!complete) {
        delete(path);
      }
    }
  }

  private static void copy(Chunk chunk, InputStream in, ObjectMeta meta, FileChannel file) throws IOException {
    byte[] buffer = new byte[Math.min(COPY_BYTES, chunk.length())];
    for (long position = chunk.position(); position < chunk.end(); position += meta.chunkBytes()) {
      int unit = (int) (position / meta.chunkBytes());
      CRC32C crc = new CRC32C();
      for (int left = meta.chunkLength(unit); left > 0; left -= buffer.length) {
        int length = Math.min(left, buffer.length);
        receive(chunk, in, buffer, length);
        crc.update(buffer, 0, length);
        for (ByteBuffer bytes = ByteBuffer.wrap(buffer, 0, length); bytes.hasRemaining();) {
          file.write(bytes);
        }
      }
      if ((int) crc.getValue() != meta.crc(unit)) {
        throw new BucketException(Reason.CORRUPT,
            "The object " + chunk.object().key() + " has a wrong checksum in the chunk at position " + position + ".");
      }
    }
  }

  private static void receive(Chunk chunk, InputStream in, byte[] buffer, int length) {
    try {
      if (in.readNBytes(buffer, 0, length) < length) {
        throw BucketException.tooShort(chunk.object().key(), chunk.end());
      }
    } catch (IOException e) {
      throw BucketException.brokenDownload(chunk.object().key(), e);
    }
  }

  /** Fills the remainder of the buffer from a position of the file. */
  static void read(Stored chunk, long position, ByteBuffer target) throws IOException {
    try (FileChannel file = FileChannel.open(chunk.path(), StandardOpenOption.READ)) {
      for (long at = position; target.hasRemaining();) {
        int read = file.read(target.slice(target.position(), Math.min(COPY_BYTES, target.remaining())), at);
        if (read < 0) {
          throw new EOFException(chunk.path() + " ends at position " + at);
        }
        target.position(target.position() + read);
        at += read;
      }
    }
  }

  static void delete(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.debug("event=remote_chunk_not_deleted file={} reason=\"{}\"", path, e.toString());
    }
  }
}
