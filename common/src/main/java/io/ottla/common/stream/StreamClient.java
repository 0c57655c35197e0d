package io.ottla.common.stream;

import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that multiplexes requests to one peer over a single connection. The connection is opened by the first
 * request at the latest, and reopened after a failure. Requests are never retried. This class is thread-safe.
 */
public final class StreamClient {
  private final StreamLoop loop;
  private final NodeFaults faults;
  private final String host;
  private final int port;
  private volatile @Nullable ClientConnection connection;

  StreamClient(StreamLoop loop, NodeFaults faults, String host, int port) {
    this.loop = loop;
    this.faults = faults;
    this.host = host;
    this.port = port;
  }

  /**
   * Sends a request. The future fails only with a {@link PeerException}. It is completed by the thread that reads from
   * all peers, so dependent actions must be short.
   *
   * @param memory the reservation to which the response is charged
   */
  public CompletableFuture<PeerResponse> call(int kind, Duration timeout, HeldMemory memory, ByteBuffer... body) {
    return faults.isEnabled() ? faulty(kind, () -> send(kind, timeout, memory, body), timeout)
        : send(kind, timeout, memory, body);
  }

  /** Sends a message that has no response. The message opens no connection, and may be lost. */
  public void sendOneWay(int kind, ByteBuffer... body) {
    ClientConnection current = connection;
    if (current == null) {
      return;
    }
    if (!faults.isEnabled()) {
      current.sendOneWay(kind, body);
      return;
    }
    CallFaults there = faults.callsTo(host + ":" + port);
    if (!there.dropRequests()) {
      after(there.delayRequestsMs(), () -> current.sendOneWay(kind, body));
    }
  }

  /** Starts opening the connection before a request needs it. A failure is not reported; the next request retries. */
  public void open() {
    ClientConnection current = connection;
    if ((current == null || !current.acceptsCalls()) && !loop.isClosed()) {
      replace(current);
    }
  }

  /** Delays or drops the request or its response as the injected faults specify. Delays count toward the timeout. */
  private CompletableFuture<PeerResponse> faulty(int kind, Supplier<CompletableFuture<PeerResponse>> call,
      Duration timeout) {
    String peer = host + ":" + port;
    CompletableFuture<PeerResponse> response = new CompletableFuture<>();
    CallFaults there = faults.callsTo(peer);
    long deadlineMs = loop.nowMs() + timeout.toMillis();
    if (!ReplicaCalls.timesOutOnSilence(kind) || there.dropRequests() || there.delayRequestsMs() > 0) {
      expireAt(deadlineMs, response);
    }
    if (!there.dropRequests()) {
      after(there.delayRequestsMs(), () -> call.get().whenComplete((value, failure) -> {
        CallFaults back = faults.callsTo(peer);
        if (failure != null) {
          response.completeExceptionally(failure);
        } else if (!back.dropAnswers()) {
          after(back.delayAnswersMs(), () -> response.complete(value));
        }
        expireAt(deadlineMs, response);
      }));
    }
    return response.exceptionallyCompose(
        failure -> CompletableFuture.failedFuture(failure instanceof TimeoutException
            ? PeerException.noResponse(peer + " did not respond in time", failure)
            : failure));
  }

  private void expireAt(long deadlineMs, CompletableFuture<PeerResponse> response) {
    var _ = response.orTimeout(deadlineMs - loop.nowMs(), TimeUnit.MILLISECONDS);
  }

  static void after(long delayMs, Runnable action) {
    if (delayMs > 0) {
      CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(action);
    } else {
      action.run();
    }
  }

  private CompletableFuture<PeerResponse> send(int kind, Duration timeout, HeldMemory memory, ByteBuffer... body) {
    while (true) {
      ClientConnection current = connection;
      CompletableFuture<PeerResponse> response = current == null ? null : current.call(kind, timeout, memory, body);
      if (response != null) {
        return response;
      }
      if (loop.isClosed()) {
        return CompletableFuture.failedFuture(PeerException.notSent(false, "this node is stopping", null));
      }
      replace(current);
    }
  }

  private synchronized void replace(@Nullable ClientConnection old) {
    if (connection == old) {
      connection = loop.connect(host, port);
    }
  }
}
