package io.ottla.common.stream;

import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of a connection, production code, without its sockets: whoever owns it carries the bytes and says what time
 * it is.
 */
public final class StreamTurns {
  private static final int BUFFER_BYTES = 64 * 1024;
  /** A request type with a fixed deadline, because the simulator checks each timeout only once. */
  private static final int KIND = ReplicaCalls.APPEND;

  private final SendQueue requests = new SendQueue(1 << 20);
  private final SendQueue answers = new SendQueue(1 << 20);
  private final PendingCalls calls;
  private final FrameReader client;
  private final FrameReader server;

  /** Serves a call. */
  @FunctionalInterface
  public interface Service {
    /** @param id to be given back with the answer */
    void serve(long id, byte[] body);
  }

  /** A connection that was just opened. */
  public StreamTurns(long nowMs, Service service) {
    this.calls = new PendingCalls("peer", requests, nowMs, _ -> {});
    this.client = new FrameReader(calls);
    this.server = new FrameReader(new FrameReader.Receiver() {
      @Override
      public byte[] begin(int kind, long id, int length) {
        return new byte[length];
      }

      @Override
      public void whole(int kind, long id, byte[] body) {
        service.serve(id, body);
      }
    });
  }

  /** As {@link PendingCalls#call}. */
  public @Nullable CompletableFuture<PeerResponse> call(long nowMs, long timeoutMs, byte[] body) {
    return calls.call(KIND, nowMs, timeoutMs, HeldMemory.unlimited(), ByteBuffer.wrap(body));
  }

  /** The server's answer. */
  public void answer(long id, byte[] body) {
    answers.offer(new Message(PendingCalls.DONE, id, () -> {}, ByteBuffer.wrap(body)));
  }

  /** What the client, or the server, writes next. */
  public byte[] written(boolean byClient) {
    ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
    (byClient ? requests : answers).take(out);
    byte[] bytes = new byte[out.flip().remaining()];
    out.get(bytes);
    return bytes;
  }

  /** What the server, or the client, reads. */
  public void read(boolean byClient, long nowMs, ByteBuffer bytes) throws IOException {
    if (byClient) {
      calls.heard(nowMs);
    }
    (byClient ? client : server).read(bytes);
  }

  /** The client looks at the time. */
  public void expire(long nowMs) {
    calls.expire(nowMs);
  }

  /** The client notices that the connection is broken. */
  public void broken() {
    calls.close(null);
  }
}
