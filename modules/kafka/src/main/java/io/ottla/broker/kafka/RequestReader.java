package io.ottla.broker.kafka;

import io.ottla.broker.kafka.Exchange.Received;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.security.Caller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Reads and dispatches the requests of one connection. A frame is read only after its client is authenticated, its size
 * is valid, earlier requests and quotas let it start, and its memory is reserved. The reader responds to ApiVersions
 * and SASL requests itself, because they change how the next frame is treated. Not thread-safe.
 */
final class RequestReader {
  /** Slows down a client that retries rejected credentials in a loop. */
  private static final long FAILED_AUTHENTICATION_DELAY_MS = 100;
  /** The longest single pause for a quota. It is below a client's request timeout, and lets a new quota apply soon. */
  static final long MAX_PAUSE_MS = 10_000;
  /** A request that must wait longer is charged only after its wait, because its client may give up. */
  private static final long MAX_CHARGED_DELAY_MS = 5_000;
  /** The timeout that is assumed for a Produce request that specifies none. */
  private static final long DEFAULT_PRODUCE_TIMEOUT_MS = 10_000;
  /** Keeps a tiny timeout from ending a connection at every pause. */
  private static final long MIN_PRODUCE_TIMEOUT_MS = 1_000;

  /**
   * The two directions of a connection.
   *
   * @param pause waits without reading ahead, for a client that may not be authenticated
   * @param input the stream from which {@code in} reads
   */
  record Channel(FrameReader in, FrameWriter out, ResponseQueue responses, FrameMemory.Pause pause,
      ReadAheadInput input) {}

  private final KafkaServices services;
  private final KafkaClient client;
  private final Channel channel;
  /** The {@link ReadAheadInput#arrivalMs} of the current frame. */
  private long arrivalMs;
  private boolean hasProduced;

  RequestReader(KafkaServices services, KafkaClient client, Channel channel) {
    this.services = services;
    this.client = client;
    this.channel = channel;
  }

  /**
   * Processes the frame whose size has just been read.
   *
   * @return true if the request was added to the response queue, and false if it is complete
   */
  boolean process(int size) throws IOException {
    if (client.sasl().expectsBareToken()) {
      exchangeBareToken(size);
      return false;
    }
    FrameReader.Prefix prefix = channel.in().peek(size);
    ApiKeys key = ApiKeys.hasId(prefix.apiKey()) ? ApiKeys.forId(prefix.apiKey()) : null;
    if (key == null || (key != ApiKeys.API_VERSIONS && !services.apis().offers(key, prefix.version()))) {
      throw CloseReason.UNSUPPORTED_VERSION.because("this broker does not offer version " + prefix.version() + " of "
          + (key == null ? "the API with key " + prefix.apiKey() : key.name));
    }
    services.memory().checkSize(key, size);
    KafkaApi api = services.apis().handler(key);
    channel.responses().awaitCapacity(api != null && api.pipelined());
    if (api == null) {
      negotiate(key, prefix, size);
      return false;
    }
    Authentication authentication = client.authenticate(key);
    arrivalMs = channel.input().arrivalMs();
    awaitQuotas(authentication.caller(), key, size);
    Received received = key == ApiKeys.PRODUCE ? receiveProduce(authentication.caller(), prefix.version(), size)
        : receive(key, authentication.caller().limitedPrincipal(), prefix.version(), size);
    Exchange exchange = new Exchange(services, client, api, authentication, received);
    try {
      // The credentials may have been revoked while the frame was waiting or arriving.
      client.authenticate(key);
      client.reportLibrary(authentication, received.request().header().clientId());
      if (api.pipelined()) {
        var _ = exchange.start();
      }
    } catch (CloseException | RuntimeException e) {
      exchange.close();
      throw e;
    }
    channel.responses().add(exchange);
    return true;
  }

  /** Pauses while the user is over a quota. A client that honors the throttle time has already waited that long. */
  private void awaitQuotas(Caller caller, ApiKeys key, int size) throws IOException {
    if (key == ApiKeys.PRODUCE) {
      awaitAndCharge(caller, Quotas.PRODUCE, size);
    } else if (key == ApiKeys.FETCH || key == ApiKeys.SHARE_FETCH) {
      long delayMs = services.admission().delayMs(caller, Quotas.CONSUME);
      if (delayMs > 0) {
        // If the user is still over the quota after the pause, the response has no records.
        pause(Math.min(delayMs, MAX_PAUSE_MS));
      }
    }
    awaitAndCharge(caller, Quotas.REQUESTS, 1);
  }

  /** Charges a frame before it is read, so that the connections of a user cannot all pass the check together. */
  private void awaitAndCharge(Caller caller, String quota, int amount) throws IOException {
    long delayMs;
    do {
      delayMs = services.admission().tryCharge(caller, quota, amount, MAX_CHARGED_DELAY_MS);
      if (delayMs > 0) {
        pause(Math.min(delayMs, MAX_PAUSE_MS));
      }
    } while (delayMs > MAX_CHARGED_DELAY_MS);
  }

  private void pause(long ms) throws IOException {
    channel.input().pause(ms);
  }

  /** Returns a lower bound for the time that the current frame has waited in its own pauses and in earlier ones. */
  private long waitedMs() {
    return channel.input().pausedMs() - arrivalMs;
  }

  /**
   * Receives a Produce request, unless its client has given up during a pause. Such a request is neither executed nor
   * charged. Otherwise each retry would duplicate the records, and would delay the next retry until it times out.
   */
  private Received receiveProduce(Caller caller, short version, int size) throws IOException {
    Received received = null;
    try {
      received = receive(ApiKeys.PRODUCE, caller.limitedPrincipal(), version, size);
      if (received.request().body() instanceof ProduceRequest produce && produce.acks() != 0) {
        requireWaitingClient(produce);
      }
      if (!hasProduced) {
        client.connectionState().onClientId(received.request().header().clientId());
      }
      hasProduced = true;
      return received;
    } catch (IOException e) {
      if (received != null) {
        received.memory().close();
      }
      if (waitedMs() > 0 || channel.input().hasEnded()) {
        services.admission().refund(caller, Quotas.PRODUCE, size);
      }
      throw e;
    }
  }

  /**
   * If the client has sent more than the broker can read ahead, a disconnect is not visible, and the request's timeout
   * decides. An idempotent request is then still executed, unless its connection is new and so may carry a retry.
   */
  private void requireWaitingClient(ProduceRequest produce) throws CloseException {
    boolean gone = channel.input().hasEnded();
    long timeoutMs =
        produce.timeout() > 0 ? Math.max(produce.timeout(), MIN_PRODUCE_TIMEOUT_MS) : DEFAULT_PRODUCE_TIMEOUT_MS;
    if (gone || (channel.input().wasFull() && waitedMs() >= timeoutMs && !(hasProduced && isIdempotent(produce)))) {
      throw CloseReason.PRODUCE_EXPIRED.because("a Produce request waited " + waitedMs() + " ms for a quota or for "
          + "memory, and was not executed because its " + (gone ? "client disconnected" : "timeout passed"));
    }
  }

  private static boolean isIdempotent(ProduceRequest produce) {
    return produce.data().topicData().stream().flatMap(topic -> topic.partitionData().stream())
        .allMatch(partition -> partition.records() instanceof MemoryRecords records
            && BatchFormat.isIdempotent(records.buffer(), records.buffer().position(), records.buffer().limit()));
  }

  private Received receive(ApiKeys key, @Nullable String user, short version, int size) throws IOException {
    FrameMemory.Pause pause = client.sasl().authentication() == null ? channel.pause() : this::pause;
    FrameMemory.Reservation memory = services.memory().reserve(key, user, size, pause);
    try {
      RequestDecoder.Request request = decode(key, version, channel.in().readFrame(size), memory.decodingAllowance());
      memory.decoded(request.decodedBytes() + request.resultBytes(), pause);
      return new Received(request, size, memory);
    } catch (IOException | RuntimeException e) {
      memory.close();
      throw e;
    }
  }

  private RequestDecoder.Request decode(ApiKeys key, short version, byte[] frame, long allowance)
      throws CloseException {
    RequestDecoder.Request small = RequestDecoder.decodeIfSmall(key, version, frame, allowance);
    // The requests that need no authentication are never large.
    return small != null ? small
        : services.largeRequests().run(client.authenticate(key).caller(), key,
            () -> RequestDecoder.decode(key, version, frame, allowance, services.clock()));
  }

  private void negotiate(ApiKeys key, FrameReader.Prefix prefix, int size) throws IOException {
    Authentication authentication = client.sasl().authentication();
    if (authentication != null) {
      awaitQuotas(authentication.caller(), key, size);
    }
    if (!services.apis().offers(key, prefix.version())) {
      // Every client can decode version 0 of the response, and then retries with a version that the response lists.
      try (var _ = services.memory().reserve(key, size, channel.pause())) {
        channel.in().readFrame(size);
      }
      write(prefix.correlationId(), services.apis().response(Errors.UNSUPPORTED_VERSION), (short) 0);
      return;
    }
    Received received = receive(key, null, prefix.version(), size);
    try (var _ = received.memory()) {
      long startNanos = System.nanoTime();
      AbstractResponse response = respond(received.request().body());
      Map<Errors, Integer> errors = response.errorCounts();
      services.metrics().completed(key, System.nanoTime() - startNanos, errors);
      boolean saslFailed = key != ApiKeys.API_VERSIONS && !errors.containsKey(Errors.NONE);
      if (errors.containsKey(Errors.SASL_AUTHENTICATION_FAILED)) {
        channel.pause().pause(FAILED_AUTHENTICATION_DELAY_MS);
      }
      write(prefix.correlationId(), response, prefix.version());
      if (saslFailed) {
        throw CloseReason.AUTHENTICATION_FAILED.because(key.name + " failed with " + errors.keySet());
      }
    }
  }

  private AbstractResponse respond(AbstractRequest request) throws IOException {
    return switch (request) {
      case ApiVersionsRequest versions -> apiVersions(versions);
      case SaslHandshakeRequest handshake -> client.sasl().handshake(handshake);
      case SaslAuthenticateRequest token -> {
        try {
          AbstractResponse response = client.sasl().authenticate(token);
          client.claimConnection();
          yield response;
        } catch (OttlaException e) {
          throw failedAuthentication(e);
        }
      }
      default -> throw new IllegalStateException("the Kafka API " + request.apiKey().name + " has no handler");
    };
  }

  private AbstractResponse apiVersions(ApiVersionsRequest request) {
    if (!request.isValid()) {
      return request.getErrorResponse(0, Errors.INVALID_REQUEST.exception());
    }
    if (request.version() >= 3) {
      client.setLibrary(
          new ClientSoftware.Library(request.data().clientSoftwareName(), request.data().clientSoftwareVersion()));
    }
    client.connectionState().onApiVersions(request.version());
    client.onHandshake();
    return services.apis().response(Errors.NONE);
  }

  private void exchangeBareToken(int size) throws IOException {
    services.memory().checkSize(ApiKeys.SASL_AUTHENTICATE, size);
    try (var _ = services.memory().reserve(ApiKeys.SASL_AUTHENTICATE, size, channel.pause())) {
      ByteBuffer reply = client.sasl().evaluate(channel.in().readFrame(size));
      client.claimConnection();
      channel.out().write(List.of(ByteBuffer.allocate(Integer.BYTES).putInt(0, reply.remaining()), reply));
    } catch (OttlaException e) {
      throw failedAuthentication(e);
    }
  }

  private CloseException failedAuthentication(OttlaException failure) throws IOException {
    channel.pause().pause(FAILED_AUTHENTICATION_DELAY_MS);
    return CloseReason.AUTHENTICATION_FAILED.because(String.valueOf(failure.getMessage()));
  }

  private void write(int correlationId, AbstractResponse response, short version) throws IOException {
    List<ByteBuffer> parts = new ArrayList<>(1);
    new ResponseEncoder(correlationId, response, version).encode(parts);
    channel.out().write(parts);
  }
}
