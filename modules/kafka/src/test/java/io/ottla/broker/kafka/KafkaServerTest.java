package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.TestClient.announcement;
import static io.ottla.broker.kafka.TestClient.apiVersions;
import static io.ottla.broker.kafka.TestClient.produce;
import static io.ottla.broker.kafka.TestHandlers.fetched;
import static io.ottla.broker.kafka.TestHandlers.produced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ottla.broker.kafka.TestHandlers.Started;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.config.ConfigException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.memory.SlowClients;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("always")
class KafkaServerTest {
  private final TestHandlers handlers = new TestHandlers();
  private final TestServer server = new TestServer(Map.of("kafka.api.max.versions", "Metadata:9"), handlers.apis());

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void apiVersionsListsProduceFromVersionZeroAndAppliesTheConfiguredCaps(int version) throws IOException {
    try (TestClient client = server.connect()) {
      ApiVersionsResponse response = (ApiVersionsResponse) client.call(apiVersions("test"), version);

      assertThat(response.apiVersion(ApiKeys.PRODUCE.id).minVersion()).isZero();
      assertThat(response.apiVersion(ApiKeys.METADATA.id).maxVersion()).isEqualTo((short) 9);
    }
  }

  @Test
  void aNewerApiVersionsRequestGetsTheTableInVersionZero() throws IOException {
    try (TestClient client = server.connect()) {
      client.write(announcement(ApiKeys.API_VERSIONS, 99, 8));
      ApiVersionsResponseData response =
          new ApiVersionsResponseData(new ByteBufferAccessor(client.readFrame().position(4)), (short) 0);

      assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
      assertThat(response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion()).isEqualTo((short) 4);
      assertThat(client.call(apiVersions("not valid"), 3).errorCounts()).containsOnlyKeys(Errors.INVALID_REQUEST);
      assertThat(client.call(apiVersions("valid"), 3).errorCounts()).containsOnlyKeys(Errors.NONE);
    }
  }

  @ParameterizedTest
  @CsvSource({"PRODUCE,2,100,UNSUPPORTED_VERSION", "METADATA,10,100,UNSUPPORTED_VERSION",
      "END_TXN,1,100,UNSUPPORTED_VERSION", "METADATA,9,1048577,REQUEST_TOO_LARGE",
      "PRODUCE,9,33554433,REQUEST_TOO_LARGE", "API_VERSIONS,3,65537,REQUEST_TOO_LARGE",
      "METADATA,9,7,MALFORMED_REQUEST", "METADATA,9,8,MALFORMED_REQUEST", "METADATA,9,-1,MALFORMED_REQUEST",
      "METADATA,9,369295617,WRONG_PROTOCOL", "METADATA,9,1195725856,WRONG_PROTOCOL"})
  void anInvalidFrameClosesTheConnectionWithoutWaitingForItsBody(ApiKeys key, int version, int size,
      CloseReason reason) throws IOException {
    try (TestClient client = server.connect()) {
      client.write(announcement(key, version, size));

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(reason)).isOne();
    }
  }

  @Test
  void aRequestThatDecodesToTooManyObjectsIsRejected() throws IOException {
    MetadataRequestData request = new MetadataRequestData();
    for (int i = 0; i <= RequestDecoder.MAX_FIELDS; i++) {
      request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(""));
    }
    try (TestClient client = server.connect()) {
      client.send(request, 1);

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.REQUEST_TOO_LARGE)).isOne();
    }
  }

  @Test
  void aConnectionThatClosesAfterItsResponsesSendsThemAllAndExecutesNoLaterRequest() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(-1, 100), 7);
      client.send(produce(-1, 100), 7);
      TestHandlers.Started first = handlers.next();
      TestHandlers.Started second = handlers.next();
      first.call().session().producerConnection().closeAfterResponses();
      client.send(produce(-1, 100_000), 7);
      first.response().complete(TestHandlers.produced());
      second.response().complete(TestHandlers.produced());

      assertThat(List.of(client.receive(), client.receive())).extracting(AbstractResponse::apiKey)
          .containsExactly(ApiKeys.PRODUCE, ApiKeys.PRODUCE);
      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.PRODUCE_ORDER)).isOne();
    }
  }

  @Test
  void aRequestInProgressAndAPauseDoNotCountAsIdleTime() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(-1, 100), 7);
      TestHandlers.Started request = handlers.next();
      var connection = request.call().session().producerConnection();
      long idleMs = connection.idleMs();
      server.advance(5_000);

      assertThat(connection.idleMs()).isEqualTo(idleMs);
      request.response().complete(TestHandlers.produced());
    }
  }

  @Test
  void produceRequestsOverlapAndOtherRequestsRunAlone() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(-1, 100), 7);
      client.send(produce(-1, 100_000), 8);
      client.send(new FetchRequestData(), 12);
      client.send(produce(-1, 100), 9);
      Started first = handlers.next();
      Started second = handlers.next();

      second.response().complete(produced());
      first.response().complete(produced());
      assertThat(List.of(client.receive().apiKey(), client.receive().apiKey())).containsOnly(ApiKeys.PRODUCE);
      Started fetch = handlers.next();
      fetch.response().complete(fetched(List.of()));
      assertThat(client.receive().apiKey()).isEqualTo(ApiKeys.FETCH);
      Started last = handlers.next();
      last.response().complete(produced());

      assertThat(client.receive().apiKey()).isEqualTo(ApiKeys.PRODUCE);
      assertThat(List.of(first, second, fetch, last)).extracting(one -> (int) one.call().version())
          .containsExactly(7, 8, 12, 9);
    }
  }

  @Test
  void aProduceWithoutAcksGetsNoResponseAndItsFailureClosesTheConnection() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(0, 100), 9);
      handlers.next().response().complete(produced());
      assertThat(client.metadata().apiKey()).isEqualTo(ApiKeys.METADATA);

      client.send(produce(0, 100), 9);
      handlers.next().response().completeExceptionally(new OttlaException(ErrorCode.NOT_LEADER, "Not the leader."));

      assertThat(client.isClosedByServer()).isTrue();
      assertThat(server.closed(CloseReason.PRODUCE_FAILED)).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({"NOT_AUTHORIZED,TOPIC_AUTHORIZATION_FAILED", "INDETERMINATE,REQUEST_TIMED_OUT"})
  void aFailedHandlerProducesAnErrorResponse(ErrorCode code, Errors error) throws Exception {
    try (TestClient client = server.connect()) {
      client.send(produce(-1, 100), 3);
      handlers.next().response().completeExceptionally(new OttlaException(code, "Failed."));

      assertThat(client.receive().errorCounts()).containsOnlyKeys(error);
      assertThat(server.meters.get("ottla.kafka.errors").tag("error", error.name()).counter().count()).isOne();
    }
  }

  @Test
  void aFailedMetadataRequestClosesTheConnectionInsteadOfListingNoTopics() throws Exception {
    KafkaApi failing = KafkaApi.blocking(ApiKeys.METADATA, 0, 12, MetadataRequest.class, (_, _) -> {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE.exception("The metadata may be out of date.");
    });
    try (TestServer outdated = new TestServer(Map.of(), failing); TestClient client = outdated.connect()) {
      client.send(new MetadataRequestData().setTopics(null), 12);

      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void aWaitingHandlerNoticesThatItsClientHasDisconnected() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(new FetchRequestData(), 12);
      Started fetch = handlers.next();
      assertThat(fetch.call().context().transport().isClientGone()).isFalse();

      client.disconnect();

      fetch.response().get(30, TimeUnit.SECONDS);
      assertThat(fetch.call().context().transport().isClientGone()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 12})
  void recordsArriveIntactFromBuffersOfAnySizeAndKind(int version) throws Exception {
    Random random = new Random(version);
    List<ByteBuffer> partitions = new ArrayList<>();
    for (int size : new int[] {0, 1, 30_000, 30_000, 30_000, 300_000, 7, 40_000}) {
      byte[] bytes = new byte[size + 3];
      random.nextBytes(bytes);
      partitions.add(ByteBuffer.wrap(bytes).slice(3, size));
      partitions.add(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
    }
    try (TestClient client = server.connect()) {
      client.send(new FetchRequestData(), version);
      FetchResponse sent = fetched(partitions);
      handlers.next().response().complete(sent);

      assertThat(client.receive().data()).isEqualTo(sent.data());
    }
  }

  @Test
  void aQuotaIsReportedAsThrottleTimeAndNeverRejects() throws Exception {
    try (TestClient client = server.connect()) {
      server.setQuota(Quotas.PRODUCE, 1_000);
      client.send(produce(-1, 3_000), 9);
      handlers.next().response().complete(produced());
      assertThat(client.receive().throttleTimeMs()).isBetween(2_000, 2_100);
      assertThat(client.metadata().throttleTimeMs()).as("other APIs have no byte quota").isZero();

      server.setQuota(Quotas.CONSUME, 1_000);
      client.send(new FetchRequestData(), 12);
      handlers.next().response().complete(fetched(List.of(ByteBuffer.allocate(5_000))));
      assertThat(client.receive().throttleTimeMs()).isBetween(4_000, 4_100);

      server.setQuota(Quotas.REQUESTS, 1);
      assertThat(client.metadata().throttleTimeMs()).isZero();
      assertThat(client.metadata().throttleTimeMs()).isEqualTo(1_000);
    }
  }

  @Test
  void afterAPauseForAQuotaOnlyTheRequestsOfConnectedProducersAreExecuted() throws Exception {
    server.setQuota(Quotas.PRODUCE, 100_000);
    try (TestClient waiting = server.connect(); TestClient gone = server.connect()) {
      waiting.send(produce(-1, 200_000), 9);
      handlers.next().response().complete(produced());
      waiting.receive();

      gone.send(produce(-1, 1), 9);
      gone.send(produce(-1, 1), 9);
      gone.disconnect();
      waiting.send(produce(-1, 1), 9);
      handlers.next().response().complete(produced());

      assertThat(waiting.receive().apiKey()).isEqualTo(ApiKeys.PRODUCE);
      assertThat(waiting.metadata().apiKey()).isEqualTo(ApiKeys.METADATA);
      await().until(() -> server.closed(CloseReason.PRODUCE_EXPIRED) == 1);
    }
  }

  @Test
  void anExpiredRequestClosesItsConnectionOnlyAfterTheEarlierResponses() throws Exception {
    server.setQuota(Quotas.PRODUCE, 100_000);
    ConnectionMemory readAhead = server.server.services().readAheadMemory();
    // Other connections take all memory for reading ahead.
    long bytes = 1 << 20;
    while (bytes > 0) {
      bytes = readAhead.tryReserve(0, bytes) ? bytes : bytes / 2;
    }
    try (TestClient client = server.connect()) {
      client.send(produce(-1, 200_000), 9);
      var first = handlers.next().response();
      for (int i = 0; i < 3; i++) {
        client.send(produce(-1, 1_000).setTimeoutMs(1_000), 9);
      }
      await().until(() -> server.closed(CloseReason.PRODUCE_EXPIRED) == 1);
      first.complete(produced());

      assertThat(client.receive().apiKey()).isEqualTo(ApiKeys.PRODUCE);
      assertThat(client.isClosedByServer()).isTrue();
    }
  }

  @Test
  void aFetchReturnsNoRecordsIfAnotherConnectionHasExceededTheQuotaDuringItsWait() throws Exception {
    server.setQuota(Quotas.CONSUME, 1_000);
    try (TestClient first = server.connect(); TestClient second = server.connect()) {
      first.send(new FetchRequestData(), 12);
      Started firstFetch = handlers.next();
      second.send(new FetchRequestData(), 4);
      Started secondFetch = handlers.next();

      firstFetch.response().complete(fetched(List.of(ByteBuffer.allocate(5_000))));
      assertThat(first.readFrame().remaining()).isGreaterThan(5_000);
      secondFetch.response().complete(fetched(List.of(ByteBuffer.allocate(5_000))));
      FetchResponse throttled = (FetchResponse) second.receive();

      assertThat(throttled.data().responses().getFirst().partitions()).extracting(FetchResponse::recordsSize)
          .containsExactly(0);
      assertThat(throttled.errorCounts()).containsOnlyKeys(Errors.NONE);
      assertThat(throttled.throttleTimeMs()).as("only the first response is charged").isBetween(4_000, 4_100);
    }
  }

  @Test
  void aProducerLearnsItsWholeDelayAndAConsumerAtMostTenSeconds() throws Exception {
    try (TestClient client = server.connect()) {
      server.setQuota(Quotas.PRODUCE, 10_000);
      client.send(produce(-1, 900_000), 9);
      handlers.next().response().complete(produced());
      assertThat(client.receive().throttleTimeMs()).isBetween(89_000, 89_100);

      server.setQuota(Quotas.CONSUME, 10_000);
      client.send(new FetchRequestData(), 12);
      handlers.next().response().complete(fetched(List.of(ByteBuffer.allocate(900_000))));
      assertThat(client.receive().throttleTimeMs()).isEqualTo(10_000);
    }
  }

  @Test
  void aFetchReadsAtMostTenSecondsOfItsQuota() throws Exception {
    List<Integer> maxBytes = new CopyOnWriteArrayList<>();
    KafkaApi fetch = KafkaApi.blocking(ApiKeys.FETCH, 4, 12, FetchRequest.class, (_, request) -> {
      maxBytes.add(request.data().maxBytes());
      return fetched(List.of());
    });
    try (TestServer limited = new TestServer(Map.of(), fetch); TestClient client = limited.connect()) {
      client.call(new FetchRequestData().setMaxBytes(50_000), 12);
      limited.setQuota(Quotas.CONSUME, 1_000);
      client.call(new FetchRequestData().setMaxBytes(50_000), 12);
      client.call(new FetchRequestData().setMaxBytes(500), 12);

      assertThat(maxBytes).containsExactly(50_000, 10_000, 500);
    }
  }

  @Test
  void aConnectionIsIdleOnlyWithoutRequestsInProgress() throws Exception {
    try (TestClient idle = server.connect(); TestClient waiting = server.connect()) {
      waiting.send(new FetchRequestData(), 12);
      Started fetch = handlers.next();

      server.advance(600_001);

      assertThat(idle.isClosedByServer()).isTrue();
      fetch.response().complete(fetched(List.of()));
      assertThat(waiting.receive().apiKey()).isEqualTo(ApiKeys.FETCH);
    }
  }

  @Test
  void anIdleClientWithoutALibraryNameIsDisconnectedBeforeItsProducersExpire() throws Exception {
    try (TestServer brief = new TestServer(Map.of("producer.id.expiration.ms", "60000"), handlers.apis());
        TestClient unnamed = brief.connect();
        TestClient named = brief.connect()) {
      named.call(apiVersions("test"), 3);

      brief.advance(30_001);

      assertThat(unnamed.isClosedByServer()).isTrue();
      assertThat(named.call(apiVersions("test"), 3).apiKey()).isEqualTo(ApiKeys.API_VERSIONS);
    }
  }

  @Test
  void aClientThatDoesNotReadItsResponseIsDisconnected() throws Exception {
    try (TestClient client = server.connect()) {
      client.send(new FetchRequestData(), 12);
      ByteBuffer records = ByteBuffer.allocate(1 << 20);
      handlers.next().response().complete(fetched(Collections.nCopies(100, records)));
      assertThat(client.isClosedByServer()).as("the response has started").isFalse();

      // The socket buffers accept data for a short time.
      while (server.closed(CloseReason.TOO_SLOW) == 0) {
        server.advance(KafkaConnection.WRITE_TIMEOUT_MS + 1);
      }
      assertThat(server.closed(CloseReason.IDLE)).isZero();
    }
  }

  @Test
  void aClientThatDoesNotReadALargeResponseIsDisconnectedWhenMemoryIsScarce() throws Exception {
    try (TestClient client = server.connect(); HeldMemory others = server.memory.open(MemoryUse.READ)) {
      client.send(new FetchRequestData(), 12);
      var call = handlers.next();
      call.call().memory().hold(50 << 20);
      call.response().complete(fetched(Collections.nCopies(50, ByteBuffer.allocate(1 << 20))));
      assertThat(client.isClosedByServer()).as("the response has started").isFalse();
      server.memory.slowClients().check(0);
      server.memory.slowClients().check(SlowClients.STALL_MS);
      assertThat(server.closed(CloseReason.TOO_SLOW)).isZero();

      others.hold(others.available());
      server.memory.slowClients().check(2 * SlowClients.STALL_MS);
      assertThat(server.closed(CloseReason.TOO_SLOW)).isOne();
    }
  }

  @Test
  void aStartingBrokerAndAFullListenerCloseNewConnections() throws IOException {
    server.brokerStarted = false;
    try (TestClient early = server.connect()) {
      assertThat(early.isClosedByServer()).isTrue();
    }
    server.brokerStarted = true;
    List<TestClient> clients = new ArrayList<>();
    for (int i = 0; i <= 100; i++) {
      clients.add(server.connect());
    }

    assertThat(clients.getLast().isClosedByServer()).isTrue();
    assertThat(clients.get(99).metadata().apiKey()).isEqualTo(ApiKeys.METADATA);
    assertThat(server.memory.connectionBytes()).isEqualTo(100 * 6 * 1024);
    for (TestClient client : clients) {
      client.close();
    }
  }

  @Test
  void aStoppingServerStillSendsTheResponsesInProgress() throws Exception {
    try (TestClient idle = server.connect(); TestClient producer = server.connect()) {
      producer.send(produce(-1, 100), 9);
      Started produce = handlers.next();

      CompletableFuture<Void> stopped = CompletableFuture.runAsync(server.server::stop);
      assertThat(idle.isClosedByServer()).isTrue();
      produce.response().complete(produced());

      assertThat(producer.receive().apiKey()).isEqualTo(ApiKeys.PRODUCE);
      assertThat(producer.isClosedByServer()).isTrue();
      stopped.join();
    }
  }

  @Test
  void aPortInUseAndAWrongVersionCapFailTheStartWithARemedy() {
    String listeners = "CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,KAFKA://127.0.0.1:" + server.server.port();
    assertThatThrownBy(() -> new TestServer(Map.of("listeners", listeners)))
        .hasMessageStartingWith("cannot listen on 127.0.0.1:").hasMessageContaining("choose another address");
    for (String cap : List.of("Fetch", "Fetch:x", "Fetsh:11", "Fetch:3")) {
      assertThatThrownBy(() -> new TestServer(Map.of("kafka.api.max.versions", cap), handlers.apis()))
          .isInstanceOf(ConfigException.class).hasMessageStartingWith("kafka.api.max.versions=" + cap);
    }
  }

  @Test
  void aHungDiskDisconnectsTheClientsOnce() throws IOException {
    try (TestClient client = server.connect()) {
      client.call(apiVersions("before"), 3);
      server.server.disconnectWhen(() -> true);
      assertThatThrownBy(client::readFrame).isInstanceOf(IOException.class);
    }
    try (TestClient client = server.connect()) {
      client.call(apiVersions("after"), 3);
      server.server.checkDeadlines();
      assertThat(client.call(apiVersions("after"), 3).errorCounts()).containsOnlyKeys(Errors.NONE);
    }
    assertThat(server.closed(CloseReason.DISK_HUNG)).isOne();
  }
}
