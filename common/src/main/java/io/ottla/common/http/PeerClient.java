package io.ottla.common.http;

import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.wire.WireJson;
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
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;
import reactor.util.context.Context;

/**
 * HTTP/1.1 to one peer for one class of traffic, so that bulk data never delays heartbeats. No call is ever repeated
 * underneath: a lost message stays lost, and the caller learns whether the peer may have seen it. Any thread.
 */
public final class PeerClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
  /**
   * Reactor's name for what is done with a failure that comes after the call was given up; by default it logs an error.
   */
  private static final String LATE_FAILURE_HOOK = "reactor.onErrorDropped.local";
  private static final int CONNECT_TIMEOUT_MS = 1_000;
  /**
   * For a connection, when all are in use. Shorter than the limits of calls, so that a caller that got none learns that
   * nothing was sent.
   */
  private static final Duration ACQUIRE = Duration.ofSeconds(1);
  private static final Duration IDLE = Duration.ofSeconds(60);
  /** How long a connection, or an answer, that comes too late for its call is waited for all the same. */
  private static final Duration LATE = Duration.ofSeconds(5);

  private final WebClient client;
  private final ConnectionProvider connections;
  private final String baseUrl;
  private final String peer;
  private final NodeFaults faults;
  private final boolean encrypted;
  private final PeerSession session;

  /**
   * @param trafficClass names the pool in metrics and logs
   * @param host re-resolved on each connect
   * @param maxConnections connections kept at most; further calls wait for one within their time limit
   * @param loops the event loops to run on, shared between clients of one class
   * @param faults what is done to calls in tests
   * @param credentials by which the peer knows this node, and this node the peer
   */
  public PeerClient(String trafficClass, String host, int port, int maxConnections, LoopResources loops,
      NodeFaults faults, NodeCredentials credentials) {
    this(trafficClass, host, port, maxConnections, loops, faults, credentials, false);
  }

  /** As the other, from one controller to another: whoever knows only the brokers' secret cannot answer. */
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
    this.connections = ConnectionProvider.builder(trafficClass + "-" + host + "-" + port).maxConnections(maxConnections)
        .pendingAcquireMaxCount(4_096).pendingAcquireTimeout(ACQUIRE).maxIdleTime(IDLE).lifo().build();
    HttpClient http = HttpClient.create(connections).protocol(HttpProtocol.HTTP11).runOn(loops)
        .resolver(HostNames.RESOLVER).disableRetry(true)
        .keepAlive(true).followRedirect(false).option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
        .option(ChannelOption.TCP_NODELAY, true);
    this.client = WebClient.builder().clientConnector(new PeerConnector(http, peer, credentials)).baseUrl(baseUrl)
        .build();
    this.session = new PeerSession(credentials, client, peer, betweenControllers);
  }

  /** The peer's address, for logs. */
  public String address() {
    return baseUrl;
  }

  /** Sends a wire record as JSON. Completes exceptionally with a {@link PeerException} only. */
  public CompletableFuture<PeerResponse> postJson(String path, Object value, Duration timeout) {
    return post(path, MediaType.APPLICATION_JSON, WireJson.write(value), timeout);
  }

  /** Sends bytes. Completes exceptionally with a {@link PeerException} only. */
  public CompletableFuture<PeerResponse> post(String path, MediaType type, byte[] body, Duration timeout) {
    return post(path, type, body, timeout, HeldMemory.unlimited());
  }

  /**
   * Sends bytes, and takes what the answer needs from the caller's memory while it comes in. Completes exceptionally
   * with a {@link PeerException} only; its cause is an {@link io.ottla.common.error.OttlaException} when there was no
   * room for the answer.
   */
  public CompletableFuture<PeerResponse> post(String path, MediaType type, byte[] body, Duration timeout,
      HeldMemory memory) {
    return exchange(new Call(HttpMethod.POST, path, type, body), timeout, memory);
  }

  /** Gets a path with its query. Completes exceptionally with a {@link PeerException} only. */
  public CompletableFuture<PeerResponse> get(String pathAndQuery, Duration timeout) {
    return exchange(Call.get(pathAndQuery), timeout, HeldMemory.unlimited());
  }

  /**
   * Gets something large, to be read while it comes in. Completes when status and headers are there, exceptionally with
   * a {@link PeerException} only; the caller closes the stream.
   *
   * @param timeout limit until then
   * @param stall how long the reader may have to wait for the next part of the body
   * @param total how long it may have to wait in all, however steadily the body drips
   */
  public CompletableFuture<PeerStream> getStream(String pathAndQuery, Duration timeout, Duration stall,
      Duration total) {
    SendState sendState = new SendState();
    Call call = Call.get(pathAndQuery);
    return faulty(sendState, session.send(as -> {
      Optional<Signature> signature = call.sign(as);
      return request(call, signature, sendState).retrieve().onStatus(status -> true, response -> Mono.empty())
          .toEntityFlux(DataBuffer.class).flatMap(answer -> readable(signature, answer));
    }, answer -> answer.getStatusCode().value(), sendState::refused)).timeout(timeout)
        .map(answer -> new PeerStream(answer.getStatusCode().value(), answer.getHeaders(),
            Objects.requireNonNullElse(answer.getBody(), Flux.<DataBuffer>empty())
                .contextWrite(PeerClient::lateFailuresAreNoErrors),
            stall, total))
        .contextWrite(PeerClient::lateFailuresAreNoErrors)
        .onErrorMap(error -> !(error instanceof PeerException), error -> failure(error, sendState)).toFuture();
  }

  /** A body that nobody is going to read is read here: it would keep its connection from other calls. */
  private static Mono<ResponseEntity<Flux<DataBuffer>>> readable(Optional<Signature> signature,
      ResponseEntity<Flux<DataBuffer>> answer) {
    int status = answer.getStatusCode().value();
    boolean signed = isSigned(signature, status, answer.getHeaders(), null);
    if (signed && !isRefusal(status)) {
      return Mono.just(answer);
    }
    return Objects.requireNonNullElse(answer.getBody(), Flux.<DataBuffer>empty()).doOnNext(DataBufferUtils::release)
        .then(signed ? Mono.just(answer) : Mono.error(unsigned(status)));
  }

  private record Call(HttpMethod method, String uri, @Nullable MediaType type, byte[] body) {
    static Call get(String pathAndQuery) {
      return new Call(HttpMethod.GET, pathAndQuery, null, new byte[0]);
    }

    Optional<Signature> sign(Optional<CallerSession> session) {
      return session.map(as -> as.sign(method.name(), uri, body));
    }
  }

  private CompletableFuture<PeerResponse> exchange(Call call, Duration timeout, HeldMemory memory) {
    SendState sendState = new SendState();
    Mono<PeerResponse> exchange = faulty(sendState, session.send(as -> {
      Optional<Signature> signature = call.sign(as);
      return request(call, signature, sendState).exchangeToMono(
          response -> response.bodyToFlux(DataBuffer.class)
              .collect(() -> new ResponseBody(response.headers().contentLength().orElse(0), memory), ResponseBody::add)
              .map(body -> new PeerResponse(response.statusCode().value(), body.whole()))
              .flatMap(answer -> isSigned(signature, answer.status(), response.headers().asHttpHeaders(), answer.body())
                  ? Mono.just(answer)
                  : Mono.error(unsigned(answer.status()))));
    }, PeerResponse::status, sendState::refused));
    return (encrypted ? outliving(exchange, sendState) : exchange).timeout(timeout)
        .contextWrite(PeerClient::lateFailuresAreNoErrors)
        .onErrorMap(error -> !(error instanceof PeerException), error -> failure(error, sendState)).toFuture();
  }

  /**
   * To give up a call ends its connection, and with TLS another one takes long on a busy machine. Where it takes longer
   * than calls wait, none of them would ever get one: so the connection is waited for all the same, and kept for the
   * next call.
   */
  private static <T> Mono<T> outliving(Mono<T> exchange, SendState sendState) {
    return Mono.defer(() -> {
      CompletableFuture<T> answer = exchange.timeout(LATE).contextWrite(PeerClient::lateFailuresAreNoErrors).toFuture();
      return Mono.fromFuture(answer, true).doOnCancel(sendState::giveUp);
    });
  }

  private WebClient.RequestHeadersSpec<?> request(Call call, Optional<Signature> signature, SendState sendState) {
    WebClient.RequestBodySpec request = client.method(call.method()).uri(URI.create(baseUrl + call.uri()))
        .httpRequest(connected -> sendState.begin());
    signature.ifPresent(one -> request.header(NodeCredentials.HEADER, one.text()));
    return call.type() == null ? request : request.contentType(call.type()).bodyValue(call.body());
  }

  /** Whether a node that knows the secret has answered. Only a refusal may come from another: it cannot sign it. */
  private static boolean isSigned(Optional<Signature> signature, int status, HttpHeaders headers,
      byte @Nullable [] body) {
    String signed = Objects.requireNonNullElse(headers.getFirst(NodeCredentials.HEADER), "");
    return isRefusal(status) || signature.isEmpty() || signature.get().isAnsweredBy(signed, status, body);
  }

  private static boolean isRefusal(int status) {
    return status == 401 || status == 403;
  }

  private static IllegalStateException unsigned(int status) {
    return new IllegalStateException("HTTP " + status + " does not come from a node that knows the secret");
  }

  /** In tests a call, or its answer, can be late or never arrive; the caller's time limit goes on meanwhile. */
  private <T> Mono<T> faulty(SendState sendState, Mono<T> call) {
    if (!faults.isEnabled()) {
      return call;
    }
    return Mono.defer(() -> {
      sendState.begin();
      CallFaults there = faults.callsTo(peer);
      return faultOnTheWay(there.dropRequests(), there.delayRequestsMs()).then(call);
    }).flatMap(answer -> {
      CallFaults back = faults.callsTo(peer);
      return faultOnTheWay(back.dropAnswers(), back.delayAnswersMs()).thenReturn(answer);
    });
  }

  /**
   * Whether a call has begun to be sent. One that was given up before never is, so its caller may say so. Any thread.
   */
  private static final class SendState {
    private enum State {
      WAITING,
      BEGUN,
      GIVEN_UP
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

    void begin() {
      if (!state.compareAndSet(State.WAITING, State.BEGUN) && state.get() == State.GIVEN_UP) {
        throw new CancellationException("the call was given up before it was sent");
      }
    }

    /** The peer has not served the call, which may be sent again. */
    void refused() {
      state.compareAndSet(State.BEGUN, State.WAITING);
    }

    /** True if nothing was sent, nor will be. */
    boolean giveUp() {
      return state.compareAndSet(State.WAITING, State.GIVEN_UP) || state.get() == State.GIVEN_UP;
    }
  }

  private static Mono<Void> faultOnTheWay(boolean lost, long delayMs) {
    if (lost) {
      return Mono.never();
    }
    return delayMs > 0 ? Mono.delay(Duration.ofMillis(delayMs)).then() : Mono.empty();
  }

  static Context lateFailuresAreNoErrors(Context context) {
    return context.put(LATE_FAILURE_HOOK, (Consumer<Throwable>) PeerClient::late);
  }

  private static void late(Throwable failure) {
    LOG.debug("event=late_failure", failure);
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
    if (sendState.giveUp()) {
      return PeerException.notSent(false, error instanceof TimeoutException
          ? "no connection to " + baseUrl + " was free in time"
          : baseUrl + " cannot be reached: " + error.getMessage(), error);
    }
    String what = error instanceof TimeoutException ? "did not answer in time" : "broke off: " + error.getMessage();
    return PeerException.unanswered(baseUrl + " " + what, error);
  }

  /**
   * Waits for an answer on the calling (virtual) thread.
   *
   * @throws PeerException when there is none
   */
  public static <T> T await(CompletableFuture<T> call) throws PeerException, InterruptedException {
    try {
      return call.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof PeerException failure) {
        throw failure;
      }
      throw PeerException.unanswered("call failed: " + e.getCause(), e);
    }
  }

  @Override
  public void close() {
    connections.dispose();
  }

  /** A provider of event loops for one class of traffic; the caller disposes it. */
  public static LoopResources loops(String trafficClass, int threads) {
    return LoopResources.create("ottla-" + trafficClass, threads, true);
  }

  /**
   * A body that is put together on the heap while it comes in, so that the network's own buffers are free again at
   * once. One thread at a time.
   */
  static final class ResponseBody {
    private static final int MIN_BYTES = 256;

    private final HeldMemory memory;
    private byte[] bytes;
    private int length;

    /** @param announced the length, or 0 when it is unknown */
    ResponseBody(long announced, HeldMemory memory) {
      this.memory = memory;
      memory.add(announced);
      this.bytes = new byte[Math.toIntExact(announced)];
    }

    void add(DataBuffer piece) {
      try {
        int more = piece.readableByteCount();
        if (bytes.length - length < more) {
          int larger = Math.max(Math.addExact(length, more), Math.max(MIN_BYTES, 2 * bytes.length));
          memory.add((long) larger - bytes.length);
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
