package io.ottla.broker.kafka.api.records;

import static org.mockito.Mockito.mock;

import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/** One connection to a {@link TestBroker}. Every request and response is serialized and parsed. */
final class TestClient implements KafkaSession, ProducerConnection {
  final CompletableFuture<Void> closed = new CompletableFuture<>();
  HeldMemory memory = HeldMemory.unlimited();
  int produceVersion = 9;
  String clientId = "test";
  @Nullable
  RequestOrigin origin;
  long ageMs;
  long idleMs;
  boolean hasLibraryName;
  boolean stopping;
  boolean retriesUnchanged;
  boolean hasRecognizableRetries = true;
  long retainedBytes;
  long maxRetainedBytes = Long.MAX_VALUE;
  /** Whether the broker has decided to close the connection. */
  boolean closing;

  private final TestBroker broker;
  private final Map<Class<?>, Object> state = new HashMap<>();
  final ClientTransport transport = mock(ClientTransport.class);
  private final RequestContext context = new RequestContext(new Authentication(TestBroker.ALICE, true, () -> true),
      "KAFKA", transport, mock(RequestUsage.class));

  TestClient(TestBroker broker) {
    this.broker = broker;
  }

  <R extends AbstractResponse> CompletableFuture<R> send(ApiMessage data, int version, Class<R> type) {
    ApiKeys key = ApiKeys.forId(data.apiKey());
    short v = (short) version;
    KafkaApi api =
        broker.apis.stream().filter(one -> one.key() == key && one.minVersion() <= v && v <= one.maxVersion())
            .findFirst().orElseThrow();
    AbstractRequest request = AbstractRequest.parseRequest(key, v, MessageUtil.toByteBufferAccessor(data, v)).request;
    return api.handler().apply(new KafkaCall(context, v, clientId, memory, this, origin), request)
        .thenApply(response -> type
            .cast(AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response.data(), v), v)));
  }

  /** Returns a request with acks=all that has one batch for each of the topic's first partitions. */
  static ProduceRequestData request(String topic, ByteBuffer... batches) {
    TopicProduceData ofTopic = new TopicProduceData().setName(topic);
    for (int i = 0; i < batches.length; i++) {
      ofTopic.partitionData()
          .add(
              new PartitionProduceData().setIndex(i).setRecords(MemoryRecords.readableRecords(batches[i].duplicate())));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(600_000);
    request.topicData().add(ofTopic);
    return request;
  }

  /** Sends a request for one topic, without running the event loop. */
  CompletableFuture<List<PartitionProduceResponse>> begin(ProduceRequestData request) {
    return send(request, produceVersion, ProduceResponse.class)
        .thenApply(response -> response.data().responses().iterator().next().partitionResponses());
  }

  /** Sends a batch to partition 0, without running the event loop. */
  CompletableFuture<PartitionProduceResponse> begin(String topic, ByteBuffer batch) {
    return begin(request(topic, batch)).thenApply(List::getFirst);
  }

  /** Runs the event loop until the response has arrived. */
  <T> T await(CompletableFuture<T> response) {
    broker.runLoop();
    return response.join();
  }

  List<PartitionProduceResponse> produce(ProduceRequestData request) {
    return await(begin(request));
  }

  PartitionProduceResponse produce(String topic, ByteBuffer batch) {
    return await(begin(topic, batch));
  }

  static Errors error(PartitionProduceResponse response) {
    return Errors.forCode(response.errorCode());
  }

  /** Returns a batch with one record, and a key unless {@code key} is null. */
  static ByteBuffer batch(long timestamp, @Nullable String key, String value) {
    BatchBuilder builder = new BatchBuilder(100);
    builder.add(timestamp, key == null ? null : key.getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8), List.of());
    return builder.build();
  }

  static ByteBuffer batch(String value) {
    return batch(TestBroker.NOW, null, value);
  }

  @Override
  public <T> T state(Class<T> type, Supplier<T> factory) {
    return type.cast(state.computeIfAbsent(type, _ -> factory.get()));
  }

  @Override
  public CompletableFuture<Void> disconnected() {
    return closed;
  }

  @Override
  public long connectionNumber() {
    return 1;
  }

  @Override
  public boolean chargeFetch(long bytes) {
    return true;
  }

  @Override
  public ProducerConnection producerConnection() {
    return this;
  }

  @Override
  public long ageMs() {
    return ageMs;
  }

  @Override
  public boolean hasLibraryName() {
    return hasLibraryName;
  }

  @Override
  public long idleMs() {
    return idleMs;
  }

  @Override
  public boolean retriesUnchanged() {
    return retriesUnchanged;
  }

  @Override
  public boolean hasRecognizableRetries(ByteBuffer batch) {
    return hasRecognizableRetries;
  }

  @Override
  public boolean tryRetain(long bytes) {
    retainedBytes = bytes <= maxRetainedBytes ? bytes : retainedBytes;
    return bytes <= maxRetainedBytes;
  }

  @Override
  public boolean isClientGone() {
    return closed.isDone();
  }

  @Override
  public boolean isStopping() {
    return stopping;
  }

  @Override
  public void closeAfterResponses() {
    closing = true;
  }
}
