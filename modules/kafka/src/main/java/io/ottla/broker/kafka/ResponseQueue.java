package io.ottla.broker.kafka;

import io.ottla.broker.records.direct.ProducerConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The bounded FIFO queue of a connection's requests in progress, and the writer that sends their responses in order.
 * The writer also runs the handlers that block, which leaves the reader free to notice a disconnect. It has a thread
 * only while the queue is not empty. Thread-safe.
 */
final class ResponseQueue {
  static final int MAX_REQUESTS = ProducerConnection.MAX_REQUESTS;
  /** The reader stops at this size, so that one connection cannot take the whole memory budget. */
  private static final long MAX_BYTES = 8 * 1024 * 1024;

  private final FrameWriter out;
  private final Executor threads;
  private final Consumer<Exception> onFailure;
  private final Runnable onCompleted;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<Exchange> exchanges = new ArrayDeque<>(1);
  private long bytes;
  private boolean aborted;

  /**
   * @param onFailure must close the connection
   * @param onCompleted runs after each request
   */
  ResponseQueue(FrameWriter out, Executor threads, Consumer<Exception> onFailure, Runnable onCompleted) {
    this.out = out;
    this.threads = threads;
    this.onFailure = onFailure;
    this.onCompleted = onCompleted;
  }

  /**
   * Waits until the next request may start. Pipelined requests may overlap; any other request runs alone. While the
   * queue is empty, the caller may write to the connection.
   */
  void awaitCapacity(boolean pipelined) throws IOException {
    lock.lock();
    try {
      while (!aborted && !exchanges.isEmpty() && !(pipelined && exchanges.getLast().isPipelined()
          && exchanges.size() < MAX_REQUESTS && bytes < MAX_BYTES)) {
        changed.awaitUninterruptibly();
      }
      if (aborted) {
        throw new IOException("the connection is closed");
      }
    } finally {
      lock.unlock();
    }
  }

  /** Takes ownership of the exchange. */
  void add(Exchange exchange) {
    boolean wasEmpty;
    lock.lock();
    try {
      wasEmpty = exchanges.isEmpty();
      exchanges.add(exchange);
      bytes += exchange.requestBytes();
    } finally {
      lock.unlock();
    }
    if (wasEmpty) {
      threads.execute(this::writeUntilEmpty);
    }
  }

  /** Returns whether the response to a change of credentials has yet to be sent. Does not block. */
  boolean isChangingCredentials() {
    lock.lock();
    try {
      return exchanges.stream().anyMatch(Exchange::changesCredentials);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the memory of the requests in progress and of their responses. Does not block. */
  long heldBytes() {
    lock.lock();
    try {
      return exchanges.stream().mapToLong(Exchange::heldBytes).sum();
    } finally {
      lock.unlock();
    }
  }

  /** Makes {@link #awaitCapacity} throw. Does not block. */
  void abort() {
    lock.lock();
    try {
      aborted = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Tells the handlers that the connection is closing, and waits for them. A request that has been read is executed
   * even then, because clients disconnect right after a LeaveGroup or OffsetCommit request.
   */
  void drain() {
    List<Exchange> pending;
    lock.lock();
    try {
      pending = List.copyOf(exchanges);
    } finally {
      lock.unlock();
    }
    pending.forEach(Exchange::disconnect);
    lock.lock();
    try {
      while (!exchanges.isEmpty()) {
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private void writeUntilEmpty() {
    boolean more = true;
    while (more) {
      var _ = first().start().handle((_, _) -> true).join();
      List<Exchange> ready = ready();
      write(ready);
      more = remove(ready);
    }
  }

  /** Sends the responses in one write. If one of them fails, those before it are still sent. */
  private void write(List<Exchange> ready) {
    List<ByteBuffer> parts = new ArrayList<>();
    int complete = 0;
    Exception failure = null;
    try {
      for (Exchange exchange : ready) {
        exchange.respond(parts);
        complete = parts.size();
      }
    } catch (CloseException | RuntimeException e) {
      failure = e;
    }
    try {
      out.write(parts.subList(0, complete));
    } catch (IOException | RuntimeException e) {
      onFailure.accept(e);
    }
    if (failure != null) {
      onFailure.accept(failure);
    }
  }

  private Exchange first() {
    lock.lock();
    try {
      return exchanges.getFirst();
    } finally {
      lock.unlock();
    }
  }

  private List<Exchange> ready() {
    lock.lock();
    try {
      return exchanges.stream().takeWhile(Exchange::isReady).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether more requests are queued. If not, the next call of {@link #add} starts a new writer. */
  private boolean remove(List<Exchange> written) {
    for (Exchange exchange : written) {
      exchange.close();
      onCompleted.run();
    }
    lock.lock();
    try {
      written.forEach(_ -> bytes -= exchanges.removeFirst().requestBytes());
      changed.signalAll();
      return !exchanges.isEmpty();
    } finally {
      lock.unlock();
    }
  }
}
