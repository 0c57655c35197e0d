package io.ottla.common.http;

import io.ottla.formats.security.CallerSession;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Sends requests to one peer within an authenticated session, which the first request establishes. If the peer rejects
 * a request because it no longer knows the session, the request was not processed and is retried once in a new session.
 * This class is thread-safe.
 */
final class PeerSession {
  /** How long requests to a peer without a secret stay unsigned before the handshake is tried again. */
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(10);
  /** After this time, another handshake starts in parallel with the one in progress, which may have been lost. */
  private static final long HANDSHAKE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration LIMIT = Duration.ofSeconds(3);
  /** A TLS handshake needs CPU time. On a busy machine, parallel or restarted handshakes would never complete. */
  private static final long TLS_HANDSHAKE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final Duration TLS_LIMIT = Duration.ofSeconds(10);

  private final NodeCredentials credentials;
  private final WebClient client;
  private final String peer;
  private final boolean betweenControllers;
  private final State state;

  /**
   * The session state that all clients of a peer share, and that survives the replacement of a client. A peer that has
   * just started may complete the handshake late, and that session is still used.
   */
  static final class State {
    private @Nullable Established latest;
    private @Nullable CompletableFuture<Established> handshake;
    private long sinceNanos;

    private synchronized void set(Established established) {
      latest = established;
    }
  }

  /** The result of a handshake. The session is empty if the peer has no secret. */
  private record Established(Optional<CallerSession> session, long atNanos) {
    boolean isExpired() {
      return session.isEmpty() && System.nanoTime() - atNanos > OPEN_NANOS;
    }
  }

  PeerSession(NodeCredentials credentials, WebClient client, String peer, boolean betweenControllers) {
    this.credentials = credentials;
    this.client = client;
    this.peer = peer;
    this.betweenControllers = betweenControllers;
    this.state = credentials.sessionWith(peer, betweenControllers);
  }

  /**
   * Sends a request in the current session. Fails with a {@link PeerException} if the peer rejects this node, in which
   * case the peer has not processed the request.
   *
   * @param call sends the request, signed if there is a session
   * @param rejected called when the peer has rejected the request, so that it may be retried
   */
  <T> Mono<T> send(Function<Optional<CallerSession>, Mono<T>> call, ToIntFunction<T> status, Runnable rejected) {
    if (!credentials.present()) {
      return call.apply(Optional.empty()).flatMap(reply -> admitted(reply, status));
    }
    return Mono.defer(() -> established(null)).flatMap(first -> call.apply(first.session()).flatMap(reply -> {
      if (status.applyAsInt(reply) != 401) {
        return admitted(reply, status);
      }
      rejected.run();
      return established(first).flatMap(second -> call.apply(second.session()))
          .flatMap(again -> admitted(again, status));
    }));
  }

  private <T> Mono<T> admitted(T reply, ToIntFunction<T> status) {
    return switch (status.applyAsInt(reply)) {
      case 401 ->
          Mono.error(PeerException.notSent(false, peer + " requires a secret that this node does not have", null));
      case 403 -> Mono.error(PeerException.notSent(false, peer + " accepts this request only from controllers", null));
      default -> Mono.just(reply);
    };
  }

  /** Returns the current session, or starts a new one if there is none or the peer has rejected the current one. */
  private Mono<Established> established(@Nullable Established rejected) {
    synchronized (state) {
      Established latest = state.latest;
      if (latest != null && !latest.equals(rejected) && !latest.isExpired()) {
        return Mono.just(latest);
      }
      CompletableFuture<Established> handshake = state.handshake;
      boolean tls = credentials.tls() != null;
      long retryNanos = tls ? TLS_HANDSHAKE_RETRY_NANOS : HANDSHAKE_RETRY_NANOS;
      if (handshake == null || handshake.isDone() || System.nanoTime() - state.sinceNanos > retryNanos) {
        handshake = begin().timeout(tls ? TLS_LIMIT : LIMIT).contextWrite(PeerClient::ignoreLateFailures)
            .as(PeerClient::future);
        state.handshake = handshake;
        state.sinceNanos = System.nanoTime();
        handshake.thenAccept(state::set);
      }
      return Mono.fromFuture(handshake, true);
    }
  }

  private Mono<Established> begin() {
    CallerSession.Hello hello = betweenControllers ? credentials.helloToController() : credentials.hello();
    return client.post().uri(NodeCredentials.SESSION_PATH).header(NodeCredentials.HEADER, hello.text()).retrieve()
        .onStatus(status -> true, response -> Mono.empty()).toBodilessEntity()
        .flatMap(reply -> Mono.fromCallable(() -> established(hello, reply)));
  }

  private Established established(CallerSession.Hello hello, ResponseEntity<Void> reply) throws PeerException {
    return new Established(Optional.ofNullable(credentials.completeHandshake(hello, peer, reply.getStatusCode().value(),
        reply.getHeaders().getFirst(NodeCredentials.HEADER))), System.nanoTime());
  }
}
