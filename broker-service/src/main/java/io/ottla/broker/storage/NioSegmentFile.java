package io.ottla.broker.storage;

import io.ottla.broker.log.port.JournalFile;
import io.ottla.broker.log.port.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A file of a segment or of the journal over a channel.
 *
 * <p>A channel closes itself for all threads when one thread inside it is interrupted. All operations here name their position, so they can
 * simply be repeated on a new channel; the thread gets its interrupt back afterwards. Only a transfer ends with the interrupt. For the same
 * reason a read or a cut for which there is no memory or descriptor is repeated until there is; an append is refused, and a force fails.
 */
final class NioSegmentFile implements SegmentFile, JournalFile {
  /** One operation on the channel. */
  private interface Operation {
    long on(FileChannel channel) throws IOException;
  }

  /** The JDK copies what passes between the heap and a file through a buffer of that size outside the heap, and keeps it for the thread. */
  private static final int PIECE_BYTES = 128 * 1024;

  private final Reserve reserve;
  private volatile Path path;
  private final Object reopenLock = new Object();
  private volatile FileChannel channel;
  private volatile boolean closed;
  private volatile long size;
  private volatile boolean cutSinceForce;
  /** Linux tells only one of several threads that force a file that writing has failed, and none that comes later. */
  private final ReentrantLock forcing = new ReentrantLock();
  private @Nullable IOException forceFailure;

  NioSegmentFile(Path path, Reserve reserve) throws IOException {
    this.reserve = reserve;
    this.path = path;
    this.channel = open(path);
    this.size = channel.size();
  }

  private static FileChannel open(Path path) throws IOException {
    return FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
  }

  @Override
  public String name() {
    return String.valueOf(path.getFileName());
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public void append(ByteBuffer source) throws IOException {
    write(source, size);
  }

  @Override
  public void write(ByteBuffer source, long at) throws IOException {
    int from = source.position();
    try {
      run(target -> {
        source.position(from);
        long position = at;
        while (source.hasRemaining()) {
          ByteBuffer piece = piece(source);
          position += target.write(piece, position);
          source.position(source.position() + piece.position());
          size = Math.max(size, position);
        }
        return position;
      });
    } catch (IOException e) {
      throw Refusal.or(e, "writing " + path, path);
    }
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int from = target.position();
    return (int) insist(source -> {
      target.position(from);
      long at = position;
      while (target.hasRemaining()) {
        int read = source.read(piece(target), at);
        if (read < 0) {
          break;
        }
        target.position(target.position() + read);
        at += read;
      }
      return at - position;
    });
  }

  private static ByteBuffer piece(ByteBuffer buffer) {
    return buffer.slice(buffer.position(), Math.min(buffer.remaining(), PIECE_BYTES));
  }

  @Override
  public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
    FileChannel current = channel;
    try {
      return current.transferTo(position, count, target);
    } catch (ClosedChannelException e) {
      // How much was sent is unknown, so it cannot be repeated; but others need the file.
      if (!current.isOpen()) {
        reopen(e);
      }
      throw e;
    }
  }

  @Override
  public void truncate(long newSize) throws IOException {
    if (newSize > size) {
      throw new IllegalArgumentException("cannot cut " + path + " of " + size + " bytes to " + newSize);
    }
    cutSinceForce = true;
    insist(target -> target.truncate(newSize).size());
    size = newSize;
  }

  @Override
  public void force() throws IOException {
    forcing.lock();
    try {
      if (forceFailure != null) {
        throw new IOException("an earlier force of " + path + " has failed", forceFailure);
      }
      forceAlone();
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      forceFailure = forceFailure == null ? e : forceFailure;
      throw e;
    } finally {
      forcing.unlock();
    }
  }

  private void forceAlone() throws IOException {
    // A file that only grew needs its data and length; one that was cut needs all of its metadata too.
    boolean metadata = cutSinceForce;
    cutSinceForce = false;
    run(target -> {
      target.force(metadata);
      return 0;
    });
  }

  @Override
  public void renameTo(String newName) throws IOException {
    // No thread may reopen the old name meanwhile: it would be created.
    synchronized (reopenLock) {
      Path target = path.resolveSibling(newName);
      Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
      path = target;
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (reopenLock) {
      closed = true;
      channel.close();
    }
  }

  private long insist(Operation operation) throws IOException {
    return reserve.insist(() -> run(operation));
  }

  private long run(Operation operation) throws IOException {
    boolean interrupted = false;
    try {
      while (true) {
        FileChannel current = channel;
        try {
          return operation.on(current);
        } catch (ClosedChannelException e) {
          interrupted |= Thread.interrupted();
          reopen(e);
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void reopen(ClosedChannelException cause) throws IOException {
    synchronized (reopenLock) {
      if (closed) {
        throw cause;
      }
      if (!channel.isOpen()) {
        channel = reserve.insist(() -> open(path));
      }
    }
  }
}
