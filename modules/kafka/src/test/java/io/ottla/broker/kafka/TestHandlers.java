package io.ottla.broker.kafka;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;

/** Handlers for tests of the connection. Metadata returns the principal; the test completes the other requests. */
final class TestHandlers {
  /** A request that has reached its handler. */
  record Started(KafkaCall call, CompletableFuture<AbstractResponse> response) {}

  private final BlockingQueue<Started> started = new LinkedBlockingQueue<>();

  KafkaApi[] apis() {
    return new KafkaApi[] {KafkaApi.pipelined(ApiKeys.PRODUCE, 3, 9, ProduceRequest.class, (call, _) -> start(call)),
        KafkaApi.blocking(ApiKeys.FETCH, 4, 12, FetchRequest.class, (call, _) -> {
          CompletableFuture<AbstractResponse> response = start(call);
          var _ = call.session().disconnected().thenRun(() -> response.complete(fetched(List.of())));
          return response.join();
        }), KafkaApi.blocking(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, 0, 0, AlterUserScramCredentialsRequest.class,
            (call, _) -> start(call).join()),
        KafkaApi.blocking(ApiKeys.METADATA, 0, 12, MetadataRequest.class,
            (call, _) -> new MetadataResponse(
                new MetadataResponseData().setClusterId(call.context().caller().principal()), call.version()))};
  }

  private CompletableFuture<AbstractResponse> start(KafkaCall call) {
    Started request = new Started(call, new CompletableFuture<>());
    started.add(request);
    return request.response();
  }

  Started next() throws InterruptedException {
    return Objects.requireNonNull(started.poll(30, TimeUnit.SECONDS), "no request has reached its handler");
  }

  static String principal(AbstractResponse metadata) {
    return ((MetadataResponse) metadata).clusterId();
  }

  static ProduceResponse produced() {
    return new ProduceResponse(new ProduceResponseData());
  }

  static FetchResponse fetched(List<ByteBuffer> partitions) {
    FetchResponseData.FetchableTopicResponse topic = new FetchResponseData.FetchableTopicResponse().setTopic("t");
    partitions.forEach(records -> topic.partitions().add(new FetchResponseData.PartitionData()
        .setPartitionIndex(topic.partitions().size()).setRecords(MemoryRecords.readableRecords(records))));
    return FetchResponse.of(new FetchResponseData().setResponses(List.of(topic)));
  }
}
