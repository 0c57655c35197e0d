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
 * Sends the calls to one peer in a session that the first of them begins. A call that the peer refuses since it does
 * not know the session any more was not served, and is sent once more in a new one. Any thread.
 */
final class PeerSession {
  /** How long a peer without a secret is called without one before it is asked again. */
  private static final long OPEN_NANOS = TimeUnit.SECONDS.toNanos(10);
  /** After this another attempt is made beside the one that is under way: that may have been lost. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final NodeCredentials credentials;
  private final WebClient client;
  private final String peer;
  private final boolean betweenControllers;
  private final State state;

  /**
   * What all clients of a peer share, also when one of them is replaced. A peer that has just started may answer late;
   * that counts all the same.
   */
  static final class State {
    private @Nullable Begun latest;
    private @Nullable CompletableFuture<Begun> beginning;
    private long sinceNanos;

    private synchronized void set(Begun begun) {
      latest = begun;
    }
  }

  /** @param session empty for a peer that has no secret */
  private record Begun(Optional<CallerSession> session, long atNanos) {
    boolean isOver() {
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
   * Fails with a {@link PeerException} when the peer refuses this node; it has done nothing then.
   *
   * @param call sends the call, signed if there is a session
   * @param refused told that the peer refused the call, which may be sent again
   */
  <T> Mono<T> send(Function<Optional<CallerSession>, Mono<T>> call, ToIntFunction<T> status, Runnable refused) {
    if (!credentials.present()) {
      return call.apply(Optional.empty()).flatMap(answer -> admitted(answer, status));
    }
    return Mono.defer(() -> begun(null)).flatMap(first -> call.apply(first.session()).flatMap(answer -> {
      if (status.applyAsInt(answer) != 401) {
        return admitted(answer, status);
      }
      refused.run();
      return begun(first).flatMap(second -> call.apply(second.session()))
          .flatMap(again -> admitted(again, status));
    }));
  }

  private <T> Mono<T> admitted(T answer, ToIntFunction<T> status) {
    return switch (status.applyAsInt(answer)) {
      case 401 ->
          Mono.error(PeerException.notSent(false, peer + " asks for a secret that this node does not have", null));
      case 403 -> Mono.error(PeerException.notSent(false, peer + " allows this only to controllers", null));
      default -> Mono.just(answer);
    };
  }

  /** The session, or a new one in place of that in which the peer refused a call. */
  private Mono<Begun> begun(@Nullable Begun refused) {
    synchronized (state) {
      Begun latest = state.latest;
      if (latest != null && !latest.equals(refused) && !latest.isOver()) {
        return Mono.just(latest);
      }
      CompletableFuture<Begun> beginning = state.beginning;
      if (beginning == null || beginning.isDone() || System.nanoTime() - state.sinceNanos > PATIENCE_NANOS) {
        beginning = begin().timeout(LIMIT).contextWrite(PeerClient::lateFailuresAreNoErrors).toFuture();
        state.beginning = beginning;
        state.sinceNanos = System.nanoTime();
        beginning.thenAccept(state::set);
      }
      return Mono.fromFuture(beginning, true);
    }
  }

  private Mono<Begun> begin() {
    CallerSession.Hello hello = betweenControllers ? credentials.helloToController() : credentials.hello();
    return client.post().uri(NodeCredentials.SESSION_PATH).header(NodeCredentials.HEADER, hello.text()).retrieve()
        .onStatus(status -> true, response -> Mono.empty()).toBodilessEntity()
        .flatMap(answer -> Mono.fromCallable(() -> begun(hello, answer)));
  }

  private Begun begun(CallerSession.Hello hello, ResponseEntity<Void> answer) throws PeerException {
    return new Begun(Optional.ofNullable(credentials.begun(hello, peer, answer.getStatusCode().value(),
        answer.getHeaders().getFirst(NodeCredentials.HEADER))), System.nanoTime());
  }
}
