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
 * A streamed response from a peer, exposed as a blocking {@link InputStream}. The reader's thread blocks, but the event
 * loop does not: it applies backpressure by not reading from the connection while the reader is busy. Only the time
 * that the reader spends waiting counts toward the timeouts. The stream must be closed, which cancels the request if
 * the body has not been read completely. This class is not thread-safe.
 */
public final class PeerStream implements AutoCloseable {
  /** The maximum number of buffers, of a few kilobytes each, that are queued for the reader. */
  private static final int BUFFERS_AHEAD = 32;

  private final int status;
  private final HttpHeaders headers;
  private final Body body;

  /**
   * @param stall the maximum wait for the next part of the body
   * @param total the maximum total wait for the body, even if data keeps arriving
   */
  PeerStream(int status, HttpHeaders headers, Flux<DataBuffer> body, Duration stall, Duration total) {
    this.status = status;
    this.headers = headers;
    this.body = new Body(stall.toNanos(), total.toNanos());
    body.subscribe(this.body.arriving);
  }

  public int status() {
    return status;
  }

  /** Returns the first value of the header, or null if it is absent. */
  public @Nullable String header(String name) {
    return headers.getFirst(name);
  }

  /** Returns the body. A read throws an {@link IOException} if the peer aborts the response or stalls. */
  public InputStream body() {
    return body;
  }

  @Override
  public void close() {
    body.close();
  }

  /** The marker that is queued after the last buffer. Its failure is null if the body is complete. */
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
        throw new IOException("the response was aborted: " + end.failure().getMessage(), end.failure());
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
        case null, default -> throw new IOException("the response was aborted: timed out waiting for more data from "
            + "the peer");
      }
    }

    private @Nullable Object await() throws IOException {
      long before = System.nanoTime();
      try {
        return arriving.pieces.poll(Math.min(stallNanos, leftNanos), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while reading the response", e);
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

  /** Queues the buffers that the event loop receives. */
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
