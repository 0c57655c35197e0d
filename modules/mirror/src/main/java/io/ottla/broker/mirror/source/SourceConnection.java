package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a broker of a source, with its requests. It sends them only after it has checked the broker's
 * cluster id, and it never reconnects. Only the client's I/O thread may use an instance.
 */
final class SourceConnection {
  private static final long SETUP_TIMEOUT_MS = 10_000;
  /** How long a request waits for the next byte. A large response on a slow link can take much longer. */
  private static final long SILENCE_TIMEOUT_MS = 30_000;
  private static final int REQUEST_TIMEOUT_MS = 3_600_000;
  /** A source's quota can delay a request before it is sent. */
  private static final long QUEUE_TIMEOUT_MS = 120_000;
  private static final long IDLE_TIMEOUT_MS = 240_000;

  private enum Stage {
    /** A connection without SASL checks that the port speaks Kafka's protocol. The SASL client has no size limit. */
    PROBING,
    CONNECTING,
    IDENTIFYING,
    READY,
    CLOSED
  }

  record Request(AbstractRequest.Builder<?> builder, CompletableFuture<Reply> result, long createdMs) {}

  private final NetworkClient network;
  private final HostAndPort address;
  private final Node node;
  private final ResponseMemory.Pool memory;
  /** Throws unless the broker that has sent this response belongs to the source. */
  private final BiConsumer<SourceConnection, MetadataResponse> identity;
  private final Deque<Request> queued = new ArrayDeque<>();
  private final Set<Request> inFlight = new LinkedHashSet<>();
  private final long openedMs;
  private Stage stage;
  private long usedMs;
  /** When the connection has last received a part of a response, or had no request in flight. */
  private long activeMs;
  private int receivedBytes;
  private boolean established;
  private @Nullable OttlaException failure;

  SourceConnection(NetworkClient network, int id, HostAndPort address, boolean probe, ResponseMemory.Pool memory,
      BiConsumer<SourceConnection, MetadataResponse> identity, long nowMs) {
    this.network = network;
    this.address = address;
    this.node = new Node(id, address.host(), address.port());
    this.stage = probe ? Stage.PROBING : Stage.CONNECTING;
    this.memory = memory;
    this.identity = identity;
    this.openedMs = nowMs;
    this.usedMs = nowMs;
  }

  String id() {
    return node.idString();
  }

  ResponseMemory.Pool memory() {
    return memory;
  }

  boolean isProbing() {
    return stage == Stage.PROBING;
  }

  boolean isClosed() {
    return stage == Stage.CLOSED;
  }

  boolean hasQueuedRequests() {
    return !queued.isEmpty();
  }

  boolean wasEstablished() {
    return established;
  }

  void onEstablished() {
    established = true;
  }

  void add(Request request) {
    queued.add(request);
  }

  /** Connects, sends the requests that the connection accepts now, or closes the connection after a failure. */
  void advance(long nowMs) {
    if (inFlight.isEmpty() || memory.receivedBytes() != receivedBytes) {
      activeMs = nowMs;
      receivedBytes = memory.receivedBytes();
    }
    OttlaException cause = failure(nowMs);
    if (cause != null) {
      close(cause);
      return;
    }
    if (stage == Stage.PROBING && network.ready(node, nowMs)) {
      network.close(id());
      stage = Stage.CONNECTING;
    }
    if (stage == Stage.CONNECTING && network.ready(node, nowMs)) {
      stage = Stage.IDENTIFYING;
      send(new MetadataRequest.Builder(List.of(), false), nowMs, this::identify);
    }
    while (stage == Stage.READY && !queued.isEmpty() && network.isReady(node, nowMs)) {
      Request request = queued.removeFirst();
      inFlight.add(request);
      usedMs = nowMs;
      send(request.builder(), nowMs, response -> complete(request, response));
    }
  }

  private void send(AbstractRequest.Builder<?> builder, long nowMs, Consumer<ClientResponse> handler) {
    network.send(network.newClientRequest(id(), builder, nowMs, true, REQUEST_TIMEOUT_MS, response -> {
      if (response.wasTimedOut()) {
        failure = error("has not completed a response within " + REQUEST_TIMEOUT_MS / 60_000 + " minutes.");
      } else if (!response.wasDisconnected()) {
        handler.accept(response);
      }
    }), nowMs);
  }

  private void identify(ClientResponse response) {
    try {
      if (!(response.responseBody() instanceof MetadataResponse metadata)) {
        throw unsupported();
      }
      identity.accept(this, metadata);
      stage = Stage.READY;
    } catch (OttlaException e) {
      failure = e;
    }
  }

  private void complete(Request request, ClientResponse response) {
    inFlight.remove(request);
    activeMs = response.receivedTimeMs();
    if (response.hasResponse()) {
      request.result().complete(
          new Reply(response.responseBody(), response.requestHeader().apiVersion(), node.id(), memory.bytes()));
    } else {
      request.result()
          .completeExceptionally(error("does not support the request " + request.builder().apiKey().name + "."));
    }
  }

  private @Nullable OttlaException failure(long nowMs) {
    if (failure != null) {
      return failure;
    }
    if (network.connectionFailed(node)) {
      boolean wasWorking = stage == Stage.READY && memory.rejectedBytes() == 0;
      return wasWorking ? new ConnectionLostException(disconnection()) : disconnection();
    }
    if (stage != Stage.READY && nowMs - openedMs > SETUP_TIMEOUT_MS) {
      return error((established ? "has not responded" : "has not accepted a connection") + " within "
          + SETUP_TIMEOUT_MS / 1_000 + " s. Check its address, and security.protocol.");
    }
    if (nowMs - activeMs > SILENCE_TIMEOUT_MS) {
      return error("has not responded within " + SILENCE_TIMEOUT_MS / 1_000 + " s.");
    }
    boolean isExpired = queued.isEmpty() ? inFlight.isEmpty() && nowMs - usedMs > IDLE_TIMEOUT_MS
        : nowMs - queued.getFirst().createdMs() > QUEUE_TIMEOUT_MS;
    return isExpired ? error("has not accepted a request in time.") : null;
  }

  private OttlaException disconnection() {
    AuthenticationException denial = network.authenticationException(node);
    if (denial instanceof SslAuthenticationException) {
      Throwable cause = Objects.requireNonNullElse(denial.getCause(), denial);
      return error("has failed the TLS handshake. Check the certificates and ssl.*. " + cause.getMessage());
    }
    if (denial != null) { // the source chooses its message, and could repeat the password in it
      return error("has rejected the SASL authentication (" + denial.getClass().getSimpleName()
          + "). Check sasl.mechanism, and the user name and password in sasl.jaas.config, or for OAuth "
          + "sasl.oauthbearer.*.");
    }
    if (memory.rejectedBytes() > 0) {
      return stage != Stage.READY
          ? error("does not speak Kafka's protocol, or expects TLS. Check its port, and security.protocol.")
          : ErrorCode.RECORD_TOO_LARGE.exception(error("has sent a response of " + memory.rejectedBytes()
              + " bytes, but the limit is " + memory.size() + ". Raise this broker's heap size.").getMessage());
    }
    if (stage == Stage.READY) {
      return error("has closed the connection.");
    }
    return error(established
        ? "has closed the connection during its setup. Check its port, security.protocol and the client certificate."
        : "refuses connections or is unreachable.");
  }

  OttlaException unsupported() {
    return error("is not supported. A source must be Kafka 2.1 or newer, or compatible with it.");
  }

  OttlaException error(String problem) {
    return error(address, problem);
  }

  static OttlaException error(HostAndPort address, String problem) {
    return SourceErrors.of("The source at " + address.host() + ":" + address.port() + " " + problem);
  }

  void close(OttlaException cause) {
    stage = Stage.CLOSED;
    queued.addAll(inFlight);
    inFlight.clear();
    queued.forEach(request -> request.result().completeExceptionally(cause));
    queued.clear();
    memory.clear();
    network.close(id());
  }
}
