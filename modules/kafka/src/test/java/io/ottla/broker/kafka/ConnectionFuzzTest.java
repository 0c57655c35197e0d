package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.TestClient.frame;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.common.memory.MemoryUse;
import io.ottla.seeds.SeedRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Feeds seeded sequences of valid, misplaced and mutated frames to the decoder and to a secured connection. */
class ConnectionFuzzTest {
  private static final SeedRange SEEDS = SeedRange.configured();
  private static final int CONNECTIONS_PER_SEED = 60;
  private static final int[] EXTREMES = {0, 1, 0x7f, 0x80, 0xff};

  @Tag("simulation")
  @Test
  void anyInputEndsTheConnectionInAnOrderlyWay() throws Exception {
    Set<String> principals = ConcurrentHashMap.newKeySet();
    KafkaApi[] apis = List.of(ApiKeys.PRODUCE, ApiKeys.METADATA).stream()
        .map(key -> new KafkaApi(key, (short) 3, (short) 9, key == ApiKeys.PRODUCE, (call, _) -> {
          principals.add(call.context().caller().principal());
          call.memory().add(100);
          return CompletableFuture.supplyAsync(() -> key == ApiKeys.PRODUCE ? TestHandlers.produced()
              : new MetadataResponse(new MetadataResponseData(), call.version()));
        })).toArray(KafkaApi[]::new);
    try (TestServer server = new TestServer(KafkaAuthenticationTest.BEARER, apis);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Consumer<List<Long>> runBatch = seeds -> {
        // The connections run concurrently because a failed authentication delays its connection.
        CompletableFuture.allOf(seeds.stream()
            .map(one -> CompletableFuture.runAsync(() -> SeedRange.run(one, _ -> runConnection(server, one)), threads))
            .toArray(CompletableFuture<?>[]::new)).join();
        String batch = "after the seeds " + seeds + "; replay each with -Dottla.sim.seed";
        assertThat(principals).as(batch).isSubsetOf("User:alice");
        assertThat(server.closed(CloseReason.INTERNAL_ERROR)).as(batch).isZero();
        assertThat(server.memory.used(MemoryUse.PRODUCE) + server.memory.used(MemoryUse.READ)).as(batch).isZero();
      };
      SeedRange connections = SEEDS.times(CONNECTIONS_PER_SEED);
      connections.forEachPart(part -> part.boxed().gather(Gatherers.windowFixed(40)).forEach(runBatch), _ -> {
        assertThat(principals).isNotEmpty();
        assertThat(server.closed(CloseReason.MALFORMED_REQUEST)).isPositive();
      });
    }
  }

  private static void runConnection(TestServer server, long seed) {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    List<byte[]> frames = new ArrayList<>(List.of(frame(TestClient.apiVersions("fuzz"), random.nextInt(6), 1),
        frame(TestClient.handshake("PLAIN"), 1, 2),
        frame(TestClient.token("\0alice-key\0" + TestServer.SECRET), 2, 3)));
    for (int id = 4; id < 12; id++) {
      frames.add(frame(random.nextBoolean() ? TestClient.produce(-1, random.nextInt(600)) : new MetadataRequestData(),
          4 + random.nextInt(6), id));
    }
    int at = random.nextInt(frames.size());
    int fault = random.nextInt(5);
    switch (fault) {
      case 0 -> frames.remove(at);
      case 1 -> frames.add(at, frames.get(random.nextInt(frames.size())));
      case 2, 3 -> frames.set(at, mutated(frames.get(at), random));
      default -> {
        /* The sequence stays valid. */ }
    }
    ByteArrayOutputStream input = new ByteArrayOutputStream();
    frames.forEach(input::writeBytes);
    ScriptedSocket socket = new ScriptedSocket(input.toByteArray(), random);

    server.server.connection(socket).serve();

    List<Integer> responses = socket.correlationIds();
    if (fault == 2 || fault == 3) {
      assertThat(responses).hasSizeGreaterThanOrEqualTo(at);
      return;
    }
    List<Integer> requests = frames.stream().map(frame -> ByteBuffer.wrap(frame).getInt(8)).toList();
    assertThat(responses).isEqualTo(fault == 4 ? requests : requests.subList(0, responses.size()));
    if (fault == 0 && (at == 1 || at == 2)) {
      assertThat(responses).as("seed %d skips a step of the authentication", seed).allMatch(id -> id <= 3);
    }
  }

  @Tag("simulation")
  @Test
  void aMutatedRequestOfAnyApiDecodesWithinItsAllowanceOrIsRejected() {
    List<ApiKeys> keys = Arrays.stream(ApiKeys.values()).filter(key -> key.hasValidVersion() && key.id < 70).toList();
    LongAdder decoded = new LongAdder();
    LongAdder rejected = new LongAdder();
    SEEDS.times(300).forEach(seed -> {
      Random random = new Random(seed * 0x9E3779B97F4A7C15L);
      ApiKeys key = keys.get(random.nextInt(keys.size()));
      ApiMessage request = ApiMessageType.fromApiKey(key.id).newRequest();
      byte[] frame = frame(request, key.latestVersion(), 1);
      // Small numbers are plausible lengths, which lead the decoder into nested structures.
      byte[] body = Arrays.copyOfRange(mutated(frame, random), 4, frame.length + 200);
      for (int i = 14 + random.nextInt(frame.length); i < body.length; i++) {
        body[i] = (byte) (random.nextInt(3) == 0 ? random.nextInt(4) : 0);
      }
      short version = (short) random.nextInt(key.oldestVersion(), key.latestVersion() + 1);
      long allowance = random.nextInt(4_000);
      try {
        assertThat(RequestDecoder.decode(key, version, body, allowance, () -> 0).decodedBytes())
            .isLessThanOrEqualTo(allowance);
        decoded.increment();
      } catch (CloseException e) {
        rejected.increment();
      }
    }, runs -> {
      assertThat(List.of(decoded, rejected)).allMatch(count -> count.sum() > runs / 300);
    });
  }

  private static byte[] mutated(byte[] frame, Random random) {
    byte[] copy = Arrays.copyOf(frame, random.nextInt(8) == 0 ? random.nextInt(5, frame.length) : frame.length);
    for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
      copy[random.nextInt(Math.min(copy.length, 64))] =
          (byte) (random.nextBoolean() ? EXTREMES[random.nextInt(EXTREMES.length)] : random.nextInt());
    }
    return copy;
  }

  /** Delivers its input in pieces of random size and then reports the end of the stream. */
  private static final class ScriptedSocket extends Socket {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final InputStream input;

    ScriptedSocket(byte[] bytes, Random random) {
      input = new ByteArrayInputStream(bytes) {
        @Override
        public synchronized int read(byte[] into, int offset, int length) {
          return super.read(into, offset, Math.min(length, 1 + random.nextInt(300)));
        }
      };
    }

    List<Integer> correlationIds() {
      List<Integer> ids = new ArrayList<>();
      ByteBuffer responses = ByteBuffer.wrap(output.toByteArray());
      while (responses.hasRemaining()) {
        int size = responses.getInt();
        ids.add(size < 4 ? -1 : responses.getInt(responses.position()));
        responses.position(responses.position() + size);
      }
      return ids;
    }

    @Override
    public InputStream getInputStream() {
      return input;
    }

    @Override
    public OutputStream getOutputStream() {
      return output;
    }

    @Override
    public InetAddress getInetAddress() {
      return InetAddress.getLoopbackAddress();
    }
  }
}
