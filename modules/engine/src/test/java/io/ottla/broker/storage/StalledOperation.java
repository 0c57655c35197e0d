package io.ottla.broker.storage;

import io.ottla.common.disk.DirectoryIo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/** A file operation that blocks on another thread until it is closed. */
public final class StalledOperation implements AutoCloseable {
  private final CompletableFuture<Boolean> started = new CompletableFuture<>();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended;

  /** Runs the operation inside a section that the caller provides, such as one that holds a lock. */
  public interface Section {
    void run(Runnable operation);
  }

  public StalledOperation(DirectoryIo io) {
    this(io, Runnable::run);
  }

  public StalledOperation(DirectoryIo io, Section section) {
    ended = io.start(() -> {
      section.run(() -> block(io));
      return true;
    });
    started.join();
  }

  private void block(DirectoryIo io) {
    try {
      io.run(() -> {
        started.complete(true);
        released.join();
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    released.complete(true);
    ended.join();
  }
}
