package io.ottla.common.http;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpHeaders;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/**
 * A peer's answer whose body is read while it comes in. The reader's thread waits, the event loop does not: it stops
 * taking bytes from the connection while the reader is busy. Only the time that the reader waits counts against the
 * peer. To be closed, which ends the call if the body was not read to its end. One thread.
 */
public final class PeerStream implements AutoCloseable {
  /** Buffers of some kilobytes that may wait for the reader. */
  private static final int BUFFERS_AHEAD = 32;

  private final int status;
  private final HttpHeaders headers;
  private final Body body;

  /**
   * @param stall how long the reader waits for the next part
   * @param total how long it waits in all, however steadily the body drips
   */
  PeerStream(int status, HttpHeaders headers, Flux<DataBuffer> body, Duration stall, Duration total) {
    this.status = status;
    this.headers = headers;
    this.body = new Body(stall.toNanos(), total.toNanos());
    body.subscribe(this.body.arriving);
  }

  /** The HTTP status. */
  public int status() {
    return status;
  }

  /** The first value of a header, or null. */
  public @Nullable String header(String name) {
    return headers.getFirst(name);
  }

  /** The body; a read fails with an {@link IOException} when the peer breaks off or stalls. */
  public InputStream body() {
    return body;
  }

  @Override
  public void close() {
    body.close();
  }

  /** What is put behind the last buffer: null for a body that is whole. */
  private record End(@Nullable Throwable failure) {}

  private static final class Body extends InputStream {
    private final Arriving arriving = new Arriving();
    private final long stallNanos;
    private long leftNanos;
    private @Nullable DataBuffer current;
    private @Nullable End end;

    Body(long stallNanos, long totalNanos) {
      this.stallNanos = stallNanos;
      this.leftNanos = totalNanos;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      while (end == null && length > 0) {
        DataBuffer buffer = current;
        if (buffer != null && buffer.readableByteCount() > 0) {
          int count = Math.min(length, buffer.readableByteCount());
          buffer.read(bytes, offset, count);
          return count;
        }
        next();
      }
      if (end != null && end.failure() != null) {
        throw new IOException("the answer broke off: " + end.failure().getMessage(), end.failure());
      }
      return length == 0 ? 0 : -1;
    }

    private void next() throws IOException {
      if (current != null) {
        DataBufferUtils.release(current);
        current = null;
        arriving.request(1);
      }
      switch (await()) {
        case DataBuffer buffer -> current = buffer;
        case End last -> end = last;
        case null, default -> throw new IOException("the answer broke off: the peer sent nothing more in time");
      }
    }

    private @Nullable Object await() throws IOException {
      long before = System.nanoTime();
      try {
        return arriving.pieces.poll(Math.min(stallNanos, leftNanos), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while the answer came in", e);
      } finally {
        leftNanos -= System.nanoTime() - before;
      }
    }

    @Override
    public void close() {
      if (current != null) {
        DataBufferUtils.release(current);
        current = null;
      }
      end = end == null ? new End(new IOException("closed")) : end;
      arriving.giveUp();
    }
  }

  /** Queues what the event loop brings. */
  private static final class Arriving extends BaseSubscriber<DataBuffer> {
    private final BlockingQueue<Object> pieces = new LinkedBlockingQueue<>();
    private boolean givenUp;

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      subscription.request(BUFFERS_AHEAD);
    }

    @Override
    protected synchronized void hookOnNext(DataBuffer buffer) {
      if (givenUp) {
        DataBufferUtils.release(buffer);
      } else {
        pieces.add(buffer);
      }
    }

    @Override
    protected void hookOnComplete() {
      pieces.add(new End(null));
    }

    @Override
    protected void hookOnError(Throwable failure) {
      pieces.add(new End(failure));
    }

    synchronized void giveUp() {
      givenUp = true;
      cancel();
      for (Object piece = pieces.poll(); piece != null; piece = pieces.poll()) {
        if (piece instanceof DataBuffer buffer) {
          DataBufferUtils.release(buffer);
        }
      }
    }
  }
}
