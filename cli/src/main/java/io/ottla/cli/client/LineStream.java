package io.ottla.cli.client;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A streaming HTTP response that is read line by line, with a read timeout, which the JDK's client lacks. It requests
 * one chunk at a time, so a slow reader applies backpressure to the server. Only one thread may read.
 */
public final class LineStream implements AutoCloseable {
  private static final int MAX_REPLY_BYTES = 64 << 10;
  private final URI server;
  private final HttpResponse<?> response;
  private final Duration silenceLimit;
  private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
  private final ByteArrayOutputStream partialLine = new ByteArrayOutputStream();

  private sealed interface Signal {
    record Chunk(List<ByteBuffer> buffers) implements Signal {}

    record Broken(Throwable cause) implements Signal {}

    record End() implements Signal {}
  }

  LineStream(URI server, HttpResponse<Flow.Publisher<List<ByteBuffer>>> response, Duration silenceLimit) {
    this.server = server;
    this.response = response;
    this.silenceLimit = silenceLimit;
    response.body().subscribe(new Receiver());
  }

  public URI server() {
    return server;
  }

  public int status() {
    return response.statusCode();
  }

  public HttpHeaders headers() {
    return response.headers();
  }

  /**
   * Waits for the next chunk and returns the lines that it completes, without their line feeds. Returns null at the end
   * of the body. A last line without a line feed may be truncated, and is never returned.
   *
   * @throws IOException if the connection breaks or the server stays silent for too long
   */
  public @Nullable List<byte[]> nextLines() throws IOException, InterruptedException {
    byte[] chunk = nextChunk();
    if (chunk == null)
      return null;
    List<byte[]> lines = new ArrayList<>();
    int start = 0;
    for (int i = 0; i < chunk.length; i++) {
      if (chunk[i] == '\n') {
        partialLine.write(chunk, start, i - start);
        lines.add(partialLine.toByteArray());
        partialLine.reset();
        start = i + 1;
      }
    }
    partialLine.write(chunk, start, chunk.length - start);
    return lines;
  }

  /** Reads a short body, such as that of an error, instead of its lines. */
  public Reply toReply() throws IOException, InterruptedException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] chunk = nextChunk(); chunk != null && body.size() < MAX_REPLY_BYTES; chunk = nextChunk()) {
      body.writeBytes(chunk);
    }
    return new Reply(server, status(), headers(), body.toByteArray());
  }

  private byte @Nullable [] nextChunk() throws IOException, InterruptedException {
    return switch (signals.poll(silenceLimit.toMillis(), TimeUnit.MILLISECONDS)) {
      case null -> throw new IOException("no data or keepalive for " + silenceLimit.toSeconds() + " s");
      case Signal.Broken(var cause) -> throw new IOException("the connection broke", cause);
      case Signal.End _ -> null;
      case Signal.Chunk(var buffers) -> {
        ByteBuffer all = ByteBuffer.allocate(buffers.stream().mapToInt(ByteBuffer::remaining).sum());
        buffers.forEach(all::put);
        subscription.join().request(1);
        yield all.array();
      }
    };
  }

  /** Closes the connection, unless the body is complete. */
  @Override
  public void close() {
    var _ = subscription.thenAccept(Flow.Subscription::cancel);
  }

  private final class Receiver implements Flow.Subscriber<List<ByteBuffer>> {
    @Override
    public void onSubscribe(Flow.Subscription started) {
      subscription.complete(started);
      started.request(1);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      signals.add(new Signal.Chunk(buffers));
    }

    @Override
    public void onError(Throwable cause) {
      signals.add(new Signal.Broken(cause));
    }

    @Override
    public void onComplete() {
      signals.add(new Signal.End());
    }
  }
}
