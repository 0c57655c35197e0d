package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.config.KafkaSecurity;
import io.ottla.common.config.Listener;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.security.Caller;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the reader on the test's thread, and records its pauses instead of waiting. */
class RequestReaderTest {
  private final List<String> events = new ArrayList<>();
  private final Queue<Runnable> duringPauses = new ArrayDeque<>();
  private final TestServer server =
      new TestServer(Map.of(), KafkaApi.pipelined(ApiKeys.PRODUCE, 3, 9, ProduceRequest.class, (_, _) -> {
        events.add("produce");
        return CompletableFuture.completedFuture(TestHandlers.produced());
      }));
  private boolean disconnects;
  private int readTimeoutMs;

  @AfterEach
  void stop() {
    server.close();
  }

  private void pause(long ms) {
    events.add("pause " + ms / 1_000 + " s");
    server.advance(ms);
    if (!duringPauses.isEmpty()) {
      duringPauses.remove().run();
    }
  }

  private void useOnOtherConnections(String quota, int amount) {
    server.server.services().admission().tryCharge(Caller.anonymous("127.0.0.1"), quota, amount, Long.MAX_VALUE);
  }

  /** Processes a Produce request of about this size on a new connection. */
  private void produce(int bytes) throws IOException {
    produce(-1, bytes);
  }

  private void produce(int acks, int bytes) throws IOException {
    pipeline(1, TestClient.produce(acks, bytes));
  }

  /** Returns a socket that has received these bytes. Its client then disconnects, or stays silent. */
  private InputStream socket(byte[] received) {
    return new SequenceInputStream(new ByteArrayInputStream(received), new InputStream() {
      @Override
      public int read() throws IOException {
        if (disconnects) {
          return -1;
        }
        pause(readTimeoutMs);
        throw new SocketTimeoutException();
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        return read();
      }
    });
  }

  /** Processes copies of a request that a client has sent together on a new connection. */
  private void pipeline(int count, ProduceRequestData request) throws IOException {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (int id = 1; id <= count; id++) {
      frames.writeBytes(TestClient.frame(request, 9, id));
    }
    KafkaServices services = server.server.services();
    Transfer transfer = new Transfer(() -> 0, 1);
    FrameWriter out = new FrameWriter(OutputStream.nullOutputStream(), null, transfer);
    ResponseQueue responses = new ResponseQueue(out, Runnable::run, e -> events.add(e.toString()), () -> {});
    KafkaListener listener = new KafkaListener(Listener.valueOf("KAFKA://127.0.0.1:0"),
        new KafkaSecurity(false, false, false, true), null, List.of());
    try (ReadAheadInput input = new ReadAheadInput(socket(frames.toByteArray()), ms -> readTimeoutMs = ms, this::pause,
        services.readAheadMemory(), services.clock())) {
      FrameReader in = new FrameReader(input, transfer);
      RequestReader reader = new RequestReader(services, new KafkaClient(services, listener, "127.0.0.1"),
          new RequestReader.Channel(in, out, responses, this::pause, input));
      for (int i = 0; i < count; i++) {
        reader.process(in.readSize());
      }
    } finally {
      assertThat(server.memory.connectionBytes()).isZero();
    }
  }

  private long produced() {
    return events.stream().filter("produce"::equals).count();
  }

  @Test
  void aClientThatIgnoresTheThrottleTimeOrReconnectsIsPausedBeforeItsNextRequest() throws IOException {
    server.setQuota(Quotas.PRODUCE, 1_000);
    produce(4_000);
    produce(1);

    assertThat(events).containsExactly("produce", "pause 3 s", "produce");
  }

  @Test
  void aClientThatHonorsTheThrottleTimeIsNotPausedAgain() throws IOException {
    server.setQuota(Quotas.PRODUCE, 1_000);
    produce(4_000);
    server.advance(3_100);
    produce(1);

    assertThat(events).containsExactly("produce", "produce");
  }

  @Test
  void connectionsThatWaitTogetherDoNotAllProceedWhenTheDebtIsRepaid() throws IOException {
    server.setQuota(Quotas.PRODUCE, 1_000);
    produce(10_900);
    duringPauses.add(() -> useOnOtherConnections(Quotas.PRODUCE, 11_000));
    produce(100_000);

    assertThat(events).containsExactly("produce", "pause 9 s", "pause 10 s", "pause 1 s", "produce");
  }

  @Test
  void aLargeBatchIsRepaidInFull() throws IOException {
    server.setQuota(Quotas.PRODUCE, 10_000);
    produce(900_000);
    produce(1);

    assertThat(String.join(",", events)).isEqualTo("produce," + "pause 10 s,".repeat(8) + "pause 9 s,produce");
  }

  @Test
  void aRequestWaitsAgainIfOtherConnectionsHaveUsedTheRequestRateInTheMeantime() throws IOException {
    server.setQuota(Quotas.REQUESTS, 1);
    useOnOtherConnections(Quotas.REQUESTS, 11);
    duringPauses.add(() -> useOnOtherConnections(Quotas.REQUESTS, 10));
    produce(1);

    assertThat(events).containsExactly("pause 10 s", "pause 10 s", "produce");
  }

  /** Ten requests are more than a connection may read ahead. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 10})
  void aRequestThatItsClientHasAbandonedIsNeitherWrittenNorCharged(int inFlight) throws IOException {
    server.setQuota(Quotas.PRODUCE, 10_000);
    produce(900_000);
    disconnects = true;
    assertThatThrownBy(() -> pipeline(inFlight, TestClient.produce(-1, 900_000)))
        .hasMessageContaining("was not executed");
    assertThat(events).containsOnlyOnce("produce");

    events.clear();
    produce(900_000);
    assertThat(events).as("the retry").containsExactly("produce");
  }

  /** The pauses last 0.5 s and 49 s. */
  @ParameterizedTest
  @ValueSource(ints = {1_500, 50_000})
  void pipelinedRequestsDoNotHideADisconnect(int bytes) {
    server.setQuota(Quotas.PRODUCE, 1_000);
    disconnects = true;

    assertThatThrownBy(() -> pipeline(5, TestClient.produce(-1, bytes))).hasMessageContaining("client disconnected");
    assertThat(produced()).isOne();
  }

  @Test
  void aConnectedClientMayWaitLongerThanTheTimeoutOfItsRequests() throws IOException {
    server.setQuota(Quotas.PRODUCE, 1_000);
    pipeline(5, TestClient.produce(-1, 50_000).setTimeoutMs(30_000));

    assertThat(produced()).isEqualTo(5);
  }

  /** The requests wait 8 s, 17 s, 26 s and 35 s, although no single pause reaches the timeout. */
  @Test
  void ifADisconnectIsHiddenARequestExpiresWithTheSumOfItsPauses() {
    server.setQuota(Quotas.PRODUCE, 100_000);

    assertThatThrownBy(() -> pipeline(12, TestClient.produce(-1, 900_000).setTimeoutMs(30_000)))
        .hasMessageContaining("timeout passed");
    assertThat(produced()).isEqualTo(4);
  }

  @Test
  void idempotentRequestsDoNotExpire() throws IOException {
    server.setQuota(Quotas.PRODUCE, 100_000);
    ProduceRequestData request = TestClient.produce(-1, 900_000).setTimeoutMs(30_000);
    request.topicData().iterator().next().partitionData().getFirst()
        .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(900_000).putLong(BatchFormat.PRODUCER_ID, 7)));
    pipeline(12, request);

    assertThat(produced()).isEqualTo(12);
  }

  @Test
  void aRequestWithoutAcknowledgementsIsWrittenAfterItsClientHasDisconnected() throws IOException {
    server.setQuota(Quotas.PRODUCE, 1_000);
    produce(4_000);
    disconnects = true;
    produce(0, 1);

    assertThat(events).containsExactly("produce", "pause 3 s", "produce");
  }
}
