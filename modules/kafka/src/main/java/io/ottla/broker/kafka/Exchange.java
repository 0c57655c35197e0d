package io.ottla.broker.kafka;

import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.security.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response: runs the handler, applies the fetch quota, and holds the memory of both until it is
 * closed. The connection's reader creates it and passes it to the writer.
 */
final class Exchange implements KafkaSession, ClientTransport, AutoCloseable {
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
  private final KafkaServices services;
  private final KafkaClient client;
  private final KafkaApi api;
  private final Authentication authentication;
  private final Received received;
  private final HeldMemory handlerMemory;
  private final RequestOrigin origin;
  private @Nullable CompletableFuture<? extends AbstractResponse> result;
  private long sentBytes;

  /** A decoded request, with the size and the memory of its frame. */
  record Received(RequestDecoder.Request request, int frameBytes, FrameMemory.Reservation memory) {}

  Exchange(KafkaServices services, KafkaClient client, KafkaApi api, Authentication authentication, Received received) {
    this.services = services;
    this.client = client;
    this.api = api;
    this.authentication = authentication;
    this.received = received;
    this.origin = client.nextOrigin();
    this.handlerMemory = services.memory().open(api.key()).chargeTo(authentication.caller().limitedPrincipal());
  }

  /** Returns the quota on bytes that applies to the API, if any. */
  private static @Nullable String byteQuota(ApiKeys key) {
    return switch (key) {
      case PRODUCE -> Quotas.PRODUCE;
      case FETCH, SHARE_FETCH -> Quotas.CONSUME;
      default -> null;
    };
  }

  /** Returns whether the request may invalidate its connection's credentials, and must get its response regardless. */
  boolean changesCredentials() {
    return api.key() == ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
  }

  boolean isPipelined() {
    return api.pipelined();
  }

  /** Calls the handler unless it has been called. Blocks unless the API is pipelined. */
  CompletableFuture<? extends AbstractResponse> start() {
    if (result == null) {
      try {
        result = Objects.requireNonNull(api.pipelined() ? callHandler() : isolateIfLarge(this::callHandler));
      } catch (CloseException | RuntimeException e) {
        result = CompletableFuture.failedFuture(e);
      }
    }
    return result;
  }

  private <T> T isolateIfLarge(LargeRequests.Task<T> task) throws CloseException {
    return received.request().large()
        ? services.largeRequests().run(authentication.caller(), api.key(), task)
        : task.run();
  }

  private CompletableFuture<? extends AbstractResponse> callHandler() {
    RequestDecoder.Request request = received.request();
    if (request.body() instanceof FetchRequest fetch) {
      fetch.data().setMaxBytes(services.admission().limitRead(authentication.caller(), fetch.data().maxBytes()));
    } else if (request.body() instanceof ShareFetchRequest fetch) {
      fetch.data().setMaxBytes(services.admission().limitRead(authentication.caller(), fetch.data().maxBytes()));
    }
    KafkaCall call = new KafkaCall(services.admission().context(authentication, client.listenerName(), this),
        request.body().version(), Objects.requireNonNullElse(request.header().clientId(), ""), handlerMemory, this,
        origin);
    return api.handler().apply(call, request.body());
  }

  /** Returns whether {@link #respond} would return without waiting. */
  boolean isReady() {
    return result != null && result.isDone();
  }

  /** Waits for the handler, and appends the encoded response to the list unless the client expects none. */
  void respond(List<ByteBuffer> parts) throws CloseException {
    AbstractResponse response = awaitResponse();
    Map<Errors, Integer> errors = response == null ? Map.of() : response.errorCounts();
    services.metrics().completed(api.key(), System.nanoTime() - startNanos, errors);
    if (errors.containsKey(Errors.SASL_AUTHENTICATION_FAILED) && !changesCredentials()) {
      throw credentialsInvalid();
    }
    if (!expectsResponse()) {
      // The disconnect makes the producer refresh its metadata.
      if (errors.keySet().stream().anyMatch(error -> error != Errors.NONE)) {
        throw CloseReason.PRODUCE_FAILED.because("a Produce request with acks=0 failed with " + errors.keySet());
      }
      return;
    }
    ResponseEncoder encoder = encoder(Objects.requireNonNull(response));
    Caller caller = authentication.caller();
    long throttleMs = 0;
    if (response instanceof FetchResponse fetched) {
      // The check and the charge are one step, because new records wake all of a user's waiting fetches together.
      throttleMs = services.admission().tryCharge(caller, Quotas.CONSUME, encoder.frameBytes(), 0);
      if (throttleMs > 0) {
        fetched.data().responses()
            .forEach(topic -> topic.partitions().forEach(partition -> partition.setRecords(MemoryRecords.EMPTY)));
        encoder = encoder(fetched);
      }
    }
    throttleMs = Math.max(throttleMs, services.admission().delayMs(caller, byteQuota(api.key())));
    if (throttleMs > 0) {
      // A producer needs the whole delay, because its next request would otherwise time out and be retried.
      long maxMs = Quotas.CONSUME.equals(byteQuota(api.key())) ? RequestReader.MAX_PAUSE_MS : Integer.MAX_VALUE;
      response.maybeSetThrottleTimeMs((int) Math.min(throttleMs, maxMs));
    }
    received.memory().addResponse(encoder.allocatedBytes(), handlerMemory.bytes());
    sentBytes = encoder.frameBytes();
    encoder.encode(parts);
  }

  private ResponseEncoder encoder(AbstractResponse response) {
    RequestDecoder.Request request = received.request();
    return new ResponseEncoder(request.header().correlationId(), response, request.body().version());
  }

  private boolean expectsResponse() {
    return !(received.request().body() instanceof ProduceRequest produce && produce.acks() == 0);
  }

  private @Nullable AbstractResponse awaitResponse() throws CloseException {
    try {
      return start().join();
    } catch (RuntimeException e) {
      ApiException error = toKafka(e instanceof CompletionException && e.getCause() != null ? e.getCause() : e);
      if (!expectsResponse()) {
        throw CloseReason.PRODUCE_FAILED.because("a Produce request with acks=0 failed with " + error);
      }
      if (api.key() == ApiKeys.METADATA || api.key() == ApiKeys.DESCRIBE_TOPIC_PARTITIONS) {
        // The response has no top-level error, so the client would conclude that the cluster has no topics.
        throw CloseReason.METADATA_FAILED.because("a " + api.key().name + " request failed with " + error);
      }
      return isolateIfLarge(() -> received.request().body().getErrorResponse(error));
    }
  }

  private ApiException toKafka(Throwable failure) throws CloseException {
    return switch (failure) {
      case CloseException e -> throw e;
      case OttlaException e when e.code() == ErrorCode.AUTHENTICATION_FAILED -> throw credentialsInvalid();
      case OttlaException e when e.code() == ErrorCode.STALE_CONNECTION ->
          throw CloseReason.DELAYED_COMMIT.because(String.valueOf(e.getMessage()));
      case OttlaException e -> KafkaErrors.of(e.code(), deniedError()).exception(e.getMessage());
      case ApiException e -> e;
      default -> {
        services.log().handlerFailed(api.key(), received.request().header().correlationId(), client.host(), failure);
        yield Errors.UNKNOWN_SERVER_ERROR.exception();
      }
    };
  }

  /** Clients treat an authentication error as fatal, but reconnect with fresh credentials after a disconnect. */
  private static CloseException credentialsInvalid() {
    return CloseReason.CREDENTIALS_INVALID.because("the credentials expired or were revoked during a request");
  }

  private Errors deniedError() {
    return switch (api.key()) {
      case PRODUCE, FETCH, LIST_OFFSETS, METADATA, OFFSET_FOR_LEADER_EPOCH, CREATE_TOPICS, DELETE_TOPICS,
          CREATE_PARTITIONS, DELETE_RECORDS, DESCRIBE_PRODUCERS ->
          Errors.TOPIC_AUTHORIZATION_FAILED;
      case FIND_COORDINATOR, JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP, OFFSET_COMMIT, OFFSET_FETCH, OFFSET_DELETE,
          SHARE_FETCH, SHARE_ACKNOWLEDGE, DESCRIBE_GROUPS, DELETE_GROUPS, CONSUMER_GROUP_HEARTBEAT,
          CONSUMER_GROUP_DESCRIBE ->
          Errors.GROUP_AUTHORIZATION_FAILED;
      case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN, DESCRIBE_TRANSACTIONS ->
          Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      default -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }

  /** Returns the memory of the request and its response. Thread-safe. */
  long heldBytes() {
    return handlerMemory.bytes() + received.memory().bytes();
  }

  /** Ends the handler's wait, because the connection is closing. Thread-safe. */
  void disconnect() {
    disconnected.complete(null);
  }

  @Override
  public void close() {
    services.admission().count(authentication.caller(), received.request().header().clientId(), requestBytes(),
        sentBytes);
    handlerMemory.close();
    received.memory().close();
  }

  @Override
  public <T> T state(Class<T> type, Supplier<T> factory) {
    return client.state(type, factory);
  }

  @Override
  public CompletableFuture<Void> disconnected() {
    return disconnected;
  }

  @Override
  public boolean chargeFetch(long bytes) {
    return services.admission().tryCharge(authentication.caller(), Quotas.CONSUME, bytes, 0) == 0;
  }

  @Override
  public long connectionNumber() {
    return client.number();
  }

  @Override
  public ProducerConnection producerConnection() {
    return client.connectionState();
  }

  @Override
  public UserLimits.Connection connection() {
    return client.connection();
  }

  @Override
  public boolean isClientGone() {
    return disconnected.isDone();
  }

  @Override
  public long requestBytes() {
    return received.frameBytes();
  }

  /** Returns 0, because the response is sent after the handler has returned. */
  @Override
  public long responseBytes() {
    return 0;
  }
}
