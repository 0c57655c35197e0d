package io.ottla.broker.http.api;

import io.ottla.common.tomcat.DetachedResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Frames the events of a {@link StreamedResponse} as server-sent events or as NDJSON; a subclass defines the events.
 * Methods block while the client is slow, and throw {@link UncheckedIOException} if the connection fails. Only
 * {@link #isClientGone} and {@link #bytesWritten} are thread-safe.
 */
public abstract class EventWriter {
  private static final int MAX_BUFFER_BYTES = 16 * 1024;

  protected final boolean sse;
  private final DetachedResponse body;

  protected EventWriter(StreamedResponse response) {
    this.sse = response.type() == TailType.EVENT_STREAM;
    this.body = response.body();
  }

  /** @param data a JSON object on one line */
  protected final void writeEvent(String name, @Nullable String id, String data) {
    if (sse) {
      write("event: " + name + (id == null ? "" : "\nid: " + id) + "\ndata: " + data + "\n\n");
    } else {
      write("{\"event\":\"" + name + (id == null ? "\"" : "\",\"id\":\"" + id + "\"") + (data.equals("{}") ? "" : ",")
          + data.substring(1) + "\n");
    }
  }

  protected final void write(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    write(buffer(utf8.length).raw(utf8));
  }

  /** Returns a bounded buffer for one event, which writes to the client whenever it is full. */
  protected final JsonBytes buffer(long expectedBytes) {
    return JsonBytes.forLines((int) Math.min(MAX_BUFFER_BYTES, expectedBytes), body);
  }

  /** Writes the rest of a {@link #buffer}. */
  protected final void write(JsonBytes buffer) {
    try {
      buffer.writeTo(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final void keepAlive() {
    write(sse ? ":\n\n" : "\n");
  }

  public final void flush() {
    try {
      body.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final boolean isCongested() {
    return body.isCongested();
  }

  public final void awaitClient() {
    try {
      body.awaitClient();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public final long bytesWritten() {
    return body.bytesWritten();
  }

  public final boolean isClientGone() {
    return body.isClientGone();
  }

  public void close() {
    body.close();
  }
}
