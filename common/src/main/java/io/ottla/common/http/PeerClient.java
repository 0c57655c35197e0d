package io.ottla.common.http;

import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.broker.RecoveryEpochHeader;
import io.ottla.formats.security.CallerSession;
import io.ottla.formats.security.CallerSession.Signature;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;
import reactor.util.context.Context;

/**
 * An HTTP/1.1 client for one peer and one class of traffic. Each class has its own connection pool, so that bulk data
 * never delays heartbeats. The client does not retry a request that was lost; the exception tells the caller whether
 * the peer may have received the request. This class is thread-safe.
 */
public final class PeerClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
  /** The Reactor context key of the handler for failures after cancellation. The default handler logs an error. */
  private static final String LATE_FAILURE_HOOK = "reactor.onErrorDropped.local";
  private static final int CONNECT_TIMEOUT_MS = 1_000;
  /**
   * The maximum wait for a connection when all connections are in use. It is shorter than the request timeouts, so that
   * a caller without a connection learns that nothing was sent.
   */
  private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration IDLE = Duration.ofSeconds(60);
  /** How long a request over TLS continues in the background after its caller has timed out. */
  private static final Duration LATE_TIMEOUT = Duration.ofSeconds(5);
  /** How long after a response a connection counts as live. */
  private static final Duration RECENTLY = Duration.ofSeconds(2);

  private final WebClient client;
  private final ConnectionProvider connections;
  private final String baseUrl;
  private final String peer;
  private final NodeFaults faults;
  private final boolean encrypted;
  private final PeerSession session;
  private volatile @Nullable RecoveryFence fence;
  private volatile long respondedNanos = System.nanoTime() - RECENTLY.toNanos();

  /**
   * Creates a client for one peer.
   *
   * @param trafficClass the name of the connection pool in metrics and logs
   * @param host the peer's host, which is resolved again for each new connection
   * @param maxConnections the maximum number of connections; further requests wait for a connection within their
   *     timeout
   * @param loops the event loops, shared by the clients of one traffic class
   * @param faults the faults that tests inject into requests
   * @param credentials the credentials with which this node and the peer authenticate each other
   */
  public PeerClient(String trafficClass, String host, int port, int maxConnections, LoopResources loops,
      NodeFaults faults, NodeCredentials credentials) {
    this(trafficClass, host, port, maxConnections, loops, faults, credentials, false);
  }

  /** Creates a client for requests between controllers, which rejects a peer that has only the brokers' secret. */
  public static PeerClient betweenControllers(String trafficClass, String host, int port, int maxConnections,
      LoopResources loops, NodeFaults faults, NodeCredentials credentials) {
    return new PeerClient(trafficClass, host, port, maxConnections, loops, faults, credentials, true);
  }

  private PeerClient(String trafficClass, String host, int port, int maxConnections, LoopResources loops,
      NodeFaults faults, NodeCredentials credentials, boolean betweenControllers) {
    this.peer = host + ":" + port;
    this.baseUrl = "http://" + peer;
    this.faults = faults;
    this.encrypted = credentials.tls() != null;
    this.connections = pool(trafficClass + "-" + host + "-" + port, maxConnections, credentials.tls());
    HttpClient http = HttpClient.create(connections).runOn(loops)
        .resolver(HostNames.RESOLVER).disableRetry(true)
        .keepAlive(true).followRedirect(false).option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
        .option(ChannelOption.TCP_NODELAY, true);
    this.client = WebClient.builder().clientConnector(new PeerConnector(http, peer, credentials)).baseUrl(baseUrl)
        .exchangeStrategies(new ByteCodecs()).build();
    this.session = new PeerSession(credentials, client, peer, betweenControllers);
  }

  /** Creates a pool that drops a connection when the peer's certificate expires. The peer may have a new one. */
  private static ConnectionProvider pool(String name, int maxConnections, @Nullable Tls tls) {
    ConnectionProvider.Builder pool = ConnectionProvider.builder(name).maxConnections(maxConnections)
        .pendingAcquireMaxCount(4_096).pendingAcquireTimeout(ACQUIRE_TIMEOUT).maxIdleTime(IDLE).lifo();
    if (tls != null) { // A predicate replaces all of the pool's own conditions.
      pool.evictionPredicate((connection, use) -> !connection.channel().isActive() || !connection.isPersistent()
          || use.idleTime() >= IDLE.toMillis() || PeerConnector.hasExpired(connection, tls));
    }
    return pool.build();
  }

  /** Makes this client send the fence's recovery epoch, and treat a peer with another epoch as unreachable. */
  public PeerClient fencedBy(RecoveryFence by) {
    fence = by;
    return this;
  }

  /** Returns the peer's address, for log messages. */
  public String address() {
    return baseUrl;
  }

  /**
   * Returns whether the peer has responded over TLS recently, also after a request's timeout. The peer is then only
   * slow, and the handshakes of new connections would slow both nodes further.
   */
  public boolean hasLiveTlsConnection() {
    return encrypted && System.nanoTime() - respondedNanos < RECENTLY.toNanos();
  }

  /** Posts a wire message as JSON. The future fails only with a {@link PeerException}. */
  public CompletableFuture<PeerResponse> postJson(String path, Object value, Duration timeout) {
    return post(path, MediaType.APPLICATION_JSON, WireJson.write(value), timeout);
  }

  /** Posts a binary body. The future fails only with a {@link PeerException}. */
  public CompletableFuture<PeerResponse> post(String path, MediaType type, byte[] body, Duration timeout) {
    return exchange(new Call(HttpMethod.POST, path, type, body), timeout);
  }

  /** Sends a GET request. The future fails only with a {@link PeerException}. */
  public CompletableFuture<PeerResponse> get(String pathAndQuery, Duration timeout) {
    return exchange(Call.get(pathAndQuery), timeout);
  }

  /**
   * Sends a GET request and streams the response body. The future completes when the status and headers have arrived,
   * and fails only with a {@link PeerException}. The caller must close the stream.
   *
   * @param timeout the maximum wait for the status and headers
   * @param stall the maximum wait for the next part of the body
   * @param total the maximum total wait for the body, even if data keeps arriving
   */
  public CompletableFuture<PeerStream> getStream(String pathAndQuery, Duration timeout, Duration stall,
      Duration total) {
    SendState sendState = new SendState();
    Call call = Call.get(pathAndQuery);
    return faulty(sendState, session.send(as -> {
      Optional<Signature> signature = call.sign(as);
      return request(call, signature, sendState).retrieve().onStatus(status -> true, response -> Mono.empty())
          .toEntityFlux(DataBuffer.class).flatMap(reply -> readable(signature, reply));
    }, reply -> reply.getStatusCode().value(), sendState::refused)).timeout(timeout)
        .map(reply -> new PeerStream(reply.getStatusCode().value(), reply.getHeaders(),
            Objects.requireNonNullElse(reply.getBody(), Flux.<DataBuffer>empty())
                .contextWrite(PeerClient::ignoreLateFailures),
            stall, total))
        .flatMap(stream -> {
          if (stream.status() != 200
              || admits(stream.header(RecoveryEpochHeader.NAME), stream.header(RecoveryEpochHeader.ID_NAME))) {
            return Mono.just(stream);
          }
          stream.close();
          return Mono.error(otherQuorum());
        }).contextWrite(PeerClient::ignoreLateFailures)
        .onErrorMap(error -> !(error instanceof PeerException), error -> failure(error, sendState))
        .as(PeerClient::future);
  }

  /** Drains a rejected or unsigned response, which no caller reads, so that its connection returns to the pool. */
  private static Mono<ResponseEntity<Flux<DataBuffer>>> readable(Optional<Signature> signature,
      ResponseEntity<Flux<DataBuffer>> reply) {
    int status = reply.getStatusCode().value();
    boolean signed = isSigned(signature, status, reply.getHeaders(), null);
    if (signed && !isRejection(status)) {
      return Mono.just(reply);
    }
    return Objects.requireNonNullElse(reply.getBody(), Flux.<DataBuffer>empty()).doOnNext(DataBufferUtils::release)
        .then(signed ? Mono.just(reply) : Mono.error(unsigned(status)));
  }

  private record Call(HttpMethod method, String uri, @Nullable MediaType type, byte[] body) {
    static Call get(String pathAndQuery) {
      return new Call(HttpMethod.GET, pathAndQuery, null, new byte[0]);
    }

    Optional<Signature> sign(Optional<CallerSession> session) {
      return session.map(as -> as.sign(method.name(), uri, body));
    }
  }

  private CompletableFuture<PeerResponse> exchange(Call call, Duration timeout) {
    SendState sendState = new SendState();
    Mono<PeerResponse> exchange = faulty(sendState, session.send(as -> {
      Optional<Signature> signature = call.sign(as);
      return request(call, signature, sendState).exchangeToMono(
          response -> response.bodyToFlux(DataBuffer.class)
              .collect(() -> new ResponseBody(response.headers().contentLength().orElse(0)), ResponseBody::add)
              .map(body -> new PeerResponse(response.statusCode().value(), body.whole()))
              .flatMap(reply -> verified(signature, reply, response.headers().asHttpHeaders())));
    }, PeerResponse::status, sendState::refused)).doOnNext(_ -> respondedNanos = System.nanoTime());
    return (encrypted ? outliving(exchange, timeout, sendState) : exchange).timeout(timeout)
        .contextWrite(PeerClient::ignoreLateFailures)
        .onErrorMap(error -> !(error instanceof PeerException), error -> failure(error, sendState))
        .as(PeerClient::future);
  }

  @SuppressWarnings("NullAway") // only an empty Mono completes with null
  static <T> CompletableFuture<T> future(Mono<T> neverEmpty) {
    return neverEmpty.toFuture();
  }

  private Mono<PeerResponse> verified(Optional<Signature> signature, PeerResponse reply, HttpHeaders headers) {
    if (!isSigned(signature, reply.status(), headers, reply.body())) {
      return Mono.error(unsigned(reply.status()));
    }
    boolean reachedNoRoute = isRejection(reply.status()) || (reply.status() == 404 && reply.body().length == 0);
    return reachedNoRoute
        || admits(headers.getFirst(RecoveryEpochHeader.NAME), headers.getFirst(RecoveryEpochHeader.ID_NAME))
            ? Mono.just(reply)
            : Mono.error(otherQuorum());
  }

  private boolean admits(@Nullable String recoveryEpoch, @Nullable String recoveryId) {
    RecoveryFence current = fence;
    return current == null || current.admits(recoveryEpoch, recoveryId, peer);
  }

  /** Whatever such a peer has done with the request has no effect on the recovered cluster. */
  private PeerException otherQuorum() {
    return PeerException.notSent(false, baseUrl + " has another recovery epoch than this broker", null);
  }

  /**
   * Lets the exchange continue after its caller has timed out, so that a new connection is completed and pooled for the
   * next request. Cancelling would close the connection. On a busy machine, a TLS handshake can take longer than the
   * request timeout, and then no request would ever get a connection.
   */
  private static <T> Mono<T> outliving(Mono<T> exchange, Duration timeout, SendState sendState) {
    return Mono.defer(() -> {
      CompletableFuture<T> reply =
          exchange.timeout(timeout.plus(LATE_TIMEOUT)).contextWrite(PeerClient::ignoreLateFailures)
              .as(PeerClient::future);
      return Mono.fromFuture(reply, true).doOnCancel(sendState::cancel);
    });
  }

  private WebClient.RequestHeadersSpec<?> request(Call call, Optional<Signature> signature, SendState sendState) {
    WebClient.RequestBodySpec request = client.method(call.method()).uri(URI.create(baseUrl + call.uri()))
        .httpRequest(connected -> sendState.begin());
    signature.ifPresent(one -> request.header(NodeCredentials.HEADER, one.text()));
    Optional.ofNullable(fence).ifPresent(one -> one.addHeaders(request::header));
    return call.type() == null ? request : request.contentType(call.type()).bodyValue(call.body());
  }

  /**
   * Returns whether the response has a valid signature or needs none. A 401 or 403 response needs none, because a node
   * that rejects the session cannot sign its response.
   */
  private static boolean isSigned(Optional<Signature> signature, int status, HttpHeaders headers,
      byte @Nullable [] body) {
    String signed = Objects.requireNonNullElse(headers.getFirst(NodeCredentials.HEADER), "");
    return isRejection(status) || signature.isEmpty() || signature.get().verifyResponse(signed, status, body);
  }

  private static boolean isRejection(int status) {
    return status == 401 || status == 403;
  }

  private static IllegalStateException unsigned(int status) {
    return new IllegalStateException("HTTP " + status + " response is not signed with the cluster's secret");
  }

  /** Delays or drops the request or its response as the injected faults specify. Delays count toward the timeout. */
  private <T> Mono<T> faulty(SendState sendState, Mono<T> call) {
    if (!faults.isEnabled()) {
      return call;
    }
    return Mono.defer(() -> {
      CallFaults there = faults.callsTo(peer);
      if (there.dropRequests() || there.delayRequestsMs() > 0) {
        sendState.begin(); // as on a real network, the caller cannot know how far the request has come
      }
      return faultOnTheWay(there.dropRequests(), there.delayRequestsMs()).then(call);
    }).flatMap(reply -> {
      CallFaults back = faults.callsTo(peer);
      return faultOnTheWay(back.dropAnswers(), back.delayAnswersMs()).thenReturn(reply);
    });
  }

  /**
   * Tracks whether sending a request has started. A request that is cancelled before that is never sent, so the caller
   * can report it as not sent. This class is thread-safe.
   */
  private static final class SendState {
    private enum State {
      WAITING,
      STARTED,
      CANCELLED
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    void begin() {
      if (!state.compareAndSet(State.WAITING, State.STARTED) && state.get() == State.CANCELLED) {
        throw new CancellationException("the request was cancelled before it was sent");
      }
    }

    /** Resets the state after the peer has rejected the request without processing it, so that it may be retried. */
    void refused() {
      state.compareAndSet(State.STARTED, State.WAITING);
    }

    /** Cancels the request if sending has not started. Returns true if nothing was or will be sent. */
    boolean cancel() {
      return state.compareAndSet(State.WAITING, State.CANCELLED) || state.get() == State.CANCELLED;
    }
  }

  private static Mono<Void> faultOnTheWay(boolean lost, long delayMs) {
    if (lost) {
      return Mono.never();
    }
    return delayMs > 0 ? Mono.delay(Duration.ofMillis(delayMs)).then() : Mono.empty();
  }

  /** Logs failures that arrive after a cancellation at debug level instead of as errors. */
  public static Context ignoreLateFailures(Context context) {
    return context.put(LATE_FAILURE_HOOK, (Consumer<Throwable>) PeerClient::late);
  }

  private static void late(Throwable failure) {
    LOG.debug("event=late_failure type={}", failure.getClass().getName());
  }

  private PeerException failure(Throwable error, SendState sendState) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      boolean neverConnected = cause instanceof ConnectException || cause instanceof ConnectTimeoutException
          || cause instanceof UnknownHostException || cause instanceof NoRouteToHostException
          || cause instanceof reactor.netty.internal.shaded.reactor.pool.PoolAcquireTimeoutException
          || cause instanceof reactor.netty.internal.shaded.reactor.pool.PoolAcquirePendingLimitException;
      if (neverConnected) {
        boolean refused = cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
        return PeerException.notSent(refused, baseUrl + " cannot be reached: " + cause.getMessage(), error);
      }
    }
    if (sendState.cancel()) {
      return PeerException.notSent(false, error instanceof TimeoutException
          ? "no connection to " + baseUrl + " could be opened or reused in time"
          : baseUrl + " cannot be reached: " + error.getMessage(), error);
    }
    String what = error instanceof TimeoutException ? "did not respond in time" : "did not complete the "
        + "request: " + error.getMessage();
    return PeerException.noResponse(baseUrl + " " + what, error);
  }

  /** Waits for the response on the calling (virtual) thread. Throws {@link PeerException} if none is received. */
  public static <T> T await(CompletableFuture<T> call) throws PeerException, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof PeerException failure) {
        throw failure;
      }
      throw PeerException.noResponse("request failed: " + e.getCause(), e);
    }
  }

  @Override
  public void close() {
    connections.dispose();
  }

  /** Creates the event loops for one class of traffic. The caller must dispose of them. */
  public static LoopResources loops(String trafficClass, int threads) {
    return LoopResources.create("ottla-" + trafficClass, threads, true);
  }

  /**
   * Copies a response body to the heap as it arrives, so that the network buffers are released immediately. Only one
   * thread may use an instance at a time.
   */
  static final class ResponseBody {
    private static final int MIN_BYTES = 256;

    private byte[] bytes;
    private int length;

    /** Allocates the {@code announced} content length, which is 0 if the length is unknown. */
    ResponseBody(long announced) {
      this.bytes = new byte[Math.toIntExact(announced)];
    }

    void add(DataBuffer piece) {
      try {
        int more = piece.readableByteCount();
        if (bytes.length - length < more) {
          int larger = Math.max(Math.addExact(length, more), Math.max(MIN_BYTES, 2 * bytes.length));
          bytes = Arrays.copyOf(bytes, larger);
        }
        piece.read(bytes, length, more);
        length += more;
      } finally {
        DataBufferUtils.release(piece);
      }
    }

    byte[] whole() {
      return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }
  }
}
