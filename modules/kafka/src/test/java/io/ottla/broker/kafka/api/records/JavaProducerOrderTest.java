package io.ottla.broker.kafka.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.kafka.TestServer;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real Java producer without idempotence, after an outage that lasts longer than the broker holds its batches. */
@Tag("clients")
@Timeout(60)
class JavaProducerOrderTest {
  private final TestBroker broker = new TestBroker();
  private final Semaphore requests = new Semaphore(0);
  private final Semaphore responses = new Semaphore(0);
  private final Set<ProducerConnection> connections = ConcurrentHashMap.newKeySet();
  private final TestServer server =
      new TestServer(Map.of(), KafkaApi.pipelined(ApiKeys.PRODUCE, 3, 12, ProduceRequest.class, this::produce),
          KafkaApi.blocking(ApiKeys.METADATA, 0, 12, MetadataRequest.class, (call, _) -> metadata(call)));

  @AfterEach
  void stop() {
    server.close();
    broker.close();
  }

  private CompletableFuture<? extends AbstractResponse> produce(KafkaCall call, ProduceRequest request) {
    connections.add(call.session().producerConnection());
    // Lets the broker's time pass faster than the client's.
    broker.ticks.addAndGet(200);
    var response = broker.apis.stream().filter(api -> api.key() == ApiKeys.PRODUCE).findFirst().orElseThrow().handler()
        .apply(call, request);
    broker.runLoop();
    requests.release();
    return response.whenComplete((_, _) -> responses.release());
  }

  private MetadataResponse metadata(KafkaCall call) {
    MetadataResponseData data = new MetadataResponseData();
    data.brokers().add(new MetadataResponseBroker().setNodeId(1).setHost("127.0.0.1").setPort(server.port()));
    data.topics().add(new MetadataResponseTopic().setName("t").setPartitions(
        List.of(new MetadataResponsePartition().setLeaderId(1).setReplicaNodes(List.of(1)).setIsrNodes(List.of(1)))));
    return new MetadataResponse(data, call.version());
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 30})
  void theRetriesAreWrittenInOrderOnTheSameConnection(int inFlight) throws Exception {
    broker.create("t", 1);
    broker.sharesFlushes = false;
    broker.acls(new Acl(ResourceType.TOPIC, "t", PatternType.LITERAL, Caller.ANONYMOUS, Acl.ANY, AclOperation.WRITE,
        Permission.ALLOW));
    CompletableFuture<Runnable> held = new CompletableFuture<>();
    broker.timer = (task, _) -> held.complete(task);
    Outage.TOO_FEW_REPLICAS.begin(broker, "t");
    List<String> values = IntStream.range(0, inFlight + 3).mapToObj("%030d"::formatted).toList();
    // Each record gets its own batch.
    var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + server.port(),
        "enable.idempotence", false, "max.in.flight.requests.per.connection", inFlight, "batch.size", 0,
        "retry.backoff.ms", 20, "retry.backoff.max.ms", 50), new StringSerializer(), new StringSerializer());
    try {
      List<Future<?>> sent = new ArrayList<>();
      values.forEach(value -> sent.add(producer.send(new ProducerRecord<>("t", 0, TestBroker.NOW, null, value))));
      // A second metadata request of the starting client can take one of the places, and then fewer batches arrive.
      var _ = requests.tryAcquire(inFlight, 5, TimeUnit.SECONDS);
      broker.timer = (task, _) -> task.run();
      held.get().run();
      responses.acquire(3 * inFlight);
      broker.timer = (task, delayMs) -> CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS).execute(task);
      assertThat(broker.values("t")).isEmpty();
      Outage.TOO_FEW_REPLICAS.end(broker, "t");
      for (Future<?> one : sent) {
        one.get();
      }
    } finally {
      producer.close(Duration.ZERO);
    }
    assertThat(broker.values("t")).isEqualTo(values);
    assertThat(connections).hasSize(1);
  }
}
