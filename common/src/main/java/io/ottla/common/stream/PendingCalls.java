package io.ottla.common.stream;

import io.ottla.common.error.OttlaException;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one connection that wait for their answers. Ids are never used again on a connection, and each
 * connection has calls of its own: so nothing that comes late, or on an older connection, is taken for another call's
 * answer. Any thread.
 */
public final class PendingCalls implements FrameReader.Receiver {
  /** The kind of an answer to a call that did what was asked. */
  static final int DONE = 0;
  /** The kind of an answer that is an {@link io.ottla.common.wire.ErrorReply}. */
  static final int REFUSED = 1;
  private static final int OK = 200;
  private static final int NOT_OK = 500;

  private final String peer;
  private final SendQueue queue;
  private final Map<Long, Call> calls = new HashMap<>();
  private long lastId;
  private long heardMs;
  private boolean closed;

  private record Call(long id, Message message, long begunMs, long deadlineMs, HeldMemory memory,
      CompletableFuture<PeerResponse> answer) {}

  /** @param peer for messages */
  public PendingCalls(String peer, SendQueue queue, long nowMs) {
    this.peer = peer;
    this.heardMs = nowMs;
    this.queue = queue;
  }

  /**
   * Puts a call into the queue. The answer completes exceptionally with a {@link PeerException} only, by the thread
   * that reads; its cause is an {@link OttlaException} when there was no memory for the answer.
   *
   * @param memory what the answer is taken from
   * @return null when this connection takes no more calls
   */
  public @Nullable CompletableFuture<PeerResponse> call(int kind, long nowMs, long timeoutMs, HeldMemory memory,
      ByteBuffer... body) {
    Call call;
    synchronized (this) {
      if (closed) {
        return null;
      }
      long id = ++lastId;
      call = new Call(id, new Message(kind, id, () -> {}, body), nowMs, nowMs + timeoutMs, memory,
          new CompletableFuture<>());
      calls.put(id, call);
    }
    if (!queue.offer(call.message)) {
      fail(call, false, "takes no more calls at the moment", null);
    }
    call.answer.whenComplete((answer, failure) -> {
      if (call.answer.isCancelled() && remove(call.id) != null) {
        queue.withdraw(call.message);
      }
    });
    return call.answer;
  }

  private synchronized @Nullable Call remove(long id) {
    return calls.remove(id);
  }

  private void fail(Call call, boolean sent, String what, @Nullable Throwable cause) {
    if (remove(call.id) != null) {
      String message = peer + " " + what;
      call.answer.completeExceptionally(sent
          ? PeerException.unanswered(message, cause)
          : PeerException.notSent(cause instanceof java.net.ConnectException, message, cause));
    }
  }

  @Override
  public byte @Nullable [] begin(int kind, long id, int length) throws IOException {
    Call call;
    synchronized (this) {
      if (id <= 0 || id > lastId || (kind != DONE && kind != REFUSED)) {
        throw new IOException(peer + " answers call " + id + " of " + lastId + " with kind " + kind);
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
      fail(call, true, "has an answer for which there is no memory", e);
      return null;
    }
  }

  @Override
  public void whole(int kind, long id, byte[] body) {
    Call call = remove(id);
    if (call != null) {
      call.answer.complete(new PeerResponse(kind == DONE ? OK : NOT_OK, body));
    }
  }

  /** Something came from the peer, so the connection lives. */
  public synchronized void heard(long nowMs) {
    heardMs = nowMs;
  }

  /**
   * Ends the calls whose time is up. When nothing was heard while one of them waited, the connection may be dead: it
   * takes no more calls, and those under way go on waiting.
   */
  public void expire(long nowMs) {
    List<Call> late = new ArrayList<>();
    synchronized (this) {
      for (Call call : calls.values()) {
        if (call.deadlineMs <= nowMs) {
          late.add(call);
          closed |= heardMs <= call.begunMs;
        }
      }
    }
    late.forEach(call -> fail(call, !queue.withdraw(call.message), "did not answer in time", null));
  }

  synchronized boolean takesCalls() {
    return !closed;
  }

  /** Whether it takes no more calls and none is under way. */
  public synchronized boolean isOver() {
    return closed && calls.isEmpty();
  }

  /** Takes no more calls if none is under way. */
  public synchronized void closeIfIdleSince(long ms) {
    closed |= calls.isEmpty() && heardMs <= ms;
  }

  /** Takes no more calls; those under way go on. */
  public synchronized void retire() {
    closed = true;
  }

  /** The connection is gone. A call of which the peer cannot have all was certainly not served. */
  public void close(@Nullable Throwable cause) {
    List<Call> left;
    synchronized (this) {
      closed = true;
      left = new ArrayList<>(calls.values());
    }
    queue.close();
    left.forEach(call -> fail(call, queue.isWhole(call.message), "broke off", cause));
  }
}
