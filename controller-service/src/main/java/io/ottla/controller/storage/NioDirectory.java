package io.ottla.controller.storage;

import io.ottla.common.disk.DiskTrouble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Directory} implementation for the real file system. It must be used on platform threads that are never
 * interrupted, because an interrupt would close a channel for all its users. If no file descriptor is available, a call
 * waits for one. The controller may lose leadership meanwhile, but does not have to stop.
 */
final class NioDirectory implements Directory {
  private static final Logger LOG = LoggerFactory.getLogger(NioDirectory.class);
  private static final long RETRY_NANOS = 20_000_000;

  private final Path path;

  NioDirectory(Path path) {
    this.path = path;
  }

  @Override
  public String path() {
    return path.toString();
  }

  /** An operation that opens a file and has no effect if it fails, so it can be retried. */
  private interface Opening<T> {
    T open() throws IOException;
  }

  private static <T> T openWithRetry(Path location, Opening<T> opening) {
    boolean warned = false;
    while (true) {
      try {
        return opening.open();
      } catch (IOException e) {
        if (DiskTrouble.of(e, location) != DiskTrouble.NO_RESOURCES) {
          throw new UncheckedIOException(e);
        }
        if (!warned) {
          LOG.warn(
              "event=alarm kind=NO_RESOURCES path={} reason=\"{}\" remedy=\"raise the limit of open files (ulimit "
                  + "-n)\"",
              location, e.getMessage());
        }
        warned = true;
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  @Override
  public List<String> names() {
    return openWithRetry(path, () -> {
      try (Stream<Path> files = Files.list(path)) {
        return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
      }
    });
  }

  @Override
  public boolean exists(String name) {
    return Files.exists(path.resolve(name));
  }

  @Override
  public DiskFile open(String name) {
    return new NioFile(openWithRetry(path, () -> FileChannel.open(path.resolve(name), StandardOpenOption.READ,
        StandardOpenOption.WRITE, StandardOpenOption.CREATE)));
  }

  @Override
  public void rename(String from, String to) {
    unchecked(() -> Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING));
  }

  @Override
  public void delete(String name) {
    unchecked(() -> Files.delete(path.resolve(name)));
  }

  @Override
  public void flush() {
    flush(path);
  }

  /** Makes the entries of a directory durable. */
  static void flush(Path directory) {
    try (FileChannel channel = openWithRetry(directory, () -> FileChannel.open(directory, StandardOpenOption.READ))) {
      channel.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Io {
    void run() throws IOException;
  }

  private static void unchecked(Io action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record NioFile(FileChannel channel) implements DiskFile {
    @Override
    public long size() {
      try {
        return channel.size();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void write(ByteBuffer bytes, long position) {
      unchecked(() -> {
        long at = position;
        while (bytes.hasRemaining()) {
          at += channel.write(bytes, at);
        }
      });
    }

    @Override
    public int read(ByteBuffer into, long position) {
      try {
        int total = 0;
        while (into.hasRemaining()) {
          int count = channel.read(into, position + total);
          if (count < 0) {
            break;
          }
          total += count;
        }
        return total;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void truncate(long size) {
      unchecked(() -> channel.truncate(size));
    }

    @Override
    public void flush() {
      unchecked(() -> channel.force(true));
    }

    @Override
    public void close() {
      unchecked(channel::close);
    }
  }
}
