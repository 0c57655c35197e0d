package io.ottla.common.stream;

import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The in-flight requests of one connection, matched to their responses by id. Ids are never reused on a connection, and
 * each connection has its own instance. A late response, or a response on an older connection, is therefore never
 * matched to the wrong request. This class is thread-safe.
 */
public final class PendingCalls implements FrameReader.Receiver {
  /** The frame kind of a successful response. */
  static final int DONE = 0;
  /** The frame kind of a response that contains an {@link io.ottla.common.wire.ErrorReply}. */
  static final int REJECTED = 1;
  /** The frame kind of a message from {@link PushChannel#push}. */
  static final int PUSH = 2;
  private static final int OK = 200;
  private static final int NOT_OK = 500;

  private final String peer;
  private final SendQueue queue;
  private final Map<Long, Call> calls = new HashMap<>();
  private final Consumer<byte[]> pushes;
  private long lastId;
  private long lastOneWayId;
  private long heardMs;
  private boolean closed;

  /** @param startMs the time from which the timeout counts */
  private record Call(long id, int kind, Message message, long startMs, long timeoutMs, HeldMemory memory,
      CompletableFuture<PeerResponse> response) {}

  /**
   * @param peer the peer's address, for error messages
   * @param pushes receives the peer's pushes on the reading thread
   */
  public PendingCalls(String peer, SendQueue queue, long nowMs, Consumer<byte[]> pushes) {
    this.pushes = pushes;
    this.peer = peer;
    this.heardMs = nowMs;
    this.queue = queue;
  }

  /**
   * Queues a request. The reading thread completes the future. The future fails only with a {@link PeerException},
   * whose cause is an {@link OttlaException} if there was no memory for the response.
   *
   * @param memory the reservation to which the response is charged
   * @return the future response, or null if this connection accepts no more requests
   */
  public @Nullable CompletableFuture<PeerResponse> call(int kind, long nowMs, long timeoutMs, HeldMemory memory,
      ByteBuffer... body) {
    Call call;
    synchronized (this) {
      if (closed) {
        return null;
      }
      long id = ++lastId;
      call = new Call(id, kind, new Message(kind, id, () -> {}, body), nowMs, timeoutMs, memory,
          new CompletableFuture<>());
      calls.put(id, call);
    }
    if (!queue.offer(call.message)) {
      fail(call, false, "is not accepting requests at the moment", null);
    }
    call.response.whenComplete((response, failure) -> {
      if (call.response.isCancelled() && remove(call.id) != null) {
        queue.withdraw(call.message);
      }
    });
    return call.response;
  }

  /** Queues a message that has no response, and returns false if the queue is full or closed. */
  synchronized boolean sendOneWay(int kind, ByteBuffer... body) {
    return queue.offer(new Message(kind, --lastOneWayId, () -> {}, body));
  }

  private synchronized @Nullable Call remove(long id) {
    return calls.remove(id);
  }

  private void fail(Call call, boolean sent, String what, @Nullable Throwable cause) {
    if (remove(call.id) != null) {
      String message = peer + " " + what;
      call.response.completeExceptionally(sent
          ? PeerException.noResponse(message, cause)
          : PeerException.notSent(cause instanceof java.net.ConnectException, message, cause));
    }
  }

  @Override
  public byte @Nullable [] begin(int kind, long id, int length) throws IOException {
    if (kind == PUSH && Message.isOneWay(id)) {
      return new byte[length];
    }
    Call call;
    synchronized (this) {
      if (id <= 0 || id > lastId || (kind != DONE && kind != REJECTED)) {
        throw new IOException(
            peer + " sent an invalid response: id " + id + " (last request id " + lastId + "), kind " + kind);
      }
      call = calls.get(id);
    }
    if (call == null) {
      return null;
    }
    try {
      call.memory.add(length);
      return new byte[length];
    } catch (OttlaException e) {
      fail(call, true, "sent a response for which there is not enough memory", e);
      return null;
    }
  }

  @Override
  public synchronized void progress(long id) {
    Call call = calls.get(id);
    if (call != null) {
      calls.put(id, afterProgress(call));
    } else {
      // Later responses wait behind a push or an abandoned response, and each retry would add another.
      calls.replaceAll((_, other) -> other.id > id ? afterProgress(other) : other);
    }
  }

  private Call afterProgress(Call call) {
    return heardMs > call.startMs && ReplicaCalls.timesOutOnSilence(call.kind)
        ? new Call(call.id, call.kind, call.message, heardMs, call.timeoutMs, call.memory, call.response)
        : call;
  }

  @Override
  public void whole(int kind, long id, byte[] body) {
    if (kind == PUSH) {
      pushes.accept(body);
      return;
    }
    Call call = remove(id);
    if (call != null) {
      call.response.complete(new PeerResponse(kind == DONE ? OK : NOT_OK, body));
    }
  }

  /** Records that data has arrived from the peer, which shows that the connection is alive. */
  public synchronized void heard(long nowMs) {
    heardMs = nowMs;
  }

  /**
   * Fails the requests that have timed out. If nothing arrived from the peer while such a request was waiting, the
   * connection may be dead: it then accepts no new requests, but the other in-flight requests keep waiting.
   */
  public void expire(long nowMs) {
    List<Call> late = new ArrayList<>();
    synchronized (this) {
      for (Call call : calls.values()) {
        if (call.startMs + call.timeoutMs <= nowMs) {
          late.add(call);
          closed |= heardMs <= call.startMs;
        }
      }
    }
    late.forEach(call -> fail(call, !queue.withdraw(call.message), "did not respond in time", null));
  }

  synchronized boolean acceptsCalls() {
    return !closed;
  }

  /** Returns whether the connection accepts no more requests and has none in flight. */
  public synchronized boolean isDrained() {
    return closed && calls.isEmpty();
  }

  /** Stops accepting requests if none is in flight and nothing has arrived since the given time. */
  public synchronized void closeIfIdleSince(long ms) {
    closed |= calls.isEmpty() && heardMs <= ms;
  }

  /** Stops accepting requests, but lets the in-flight requests complete. */
  public synchronized void retire() {
    closed = true;
  }

  /** Fails all in-flight requests of the closed connection. Those not written completely are reported as not sent. */
  public void close(@Nullable Throwable cause) {
    List<Call> left;
    synchronized (this) {
      closed = true;
      left = new ArrayList<>(calls.values());
    }
    queue.close();
    left.forEach(call -> fail(call, queue.isWhole(call.message), "did not respond before the connection was "
        + "closed", cause));
  }
}
