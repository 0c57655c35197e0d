package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.heap.HeapPlan;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.security.Caller;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** A log shipper's chunks, with the default settings and the memory budget of the default heap. */
@Tag("always")
class LargeChunkTest {
  private static final int LINES = 110_000;
  private static final String CHUNK =
      IntStream.range(0, LINES).mapToObj(n -> "{\"log\":\"n=" + (100_000 + n) + "\"}\n").collect(Collectors.joining());
  private static final NodeConfig DEFAULTS = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
      "controller.quorum.bootstrap.servers", "127.0.0.1:1", "listeners",
      "CLIENT://127.0.0.1:2,INTERNAL://127.0.0.1:3"));

  private final MemoryBudget budget = new MemoryBudget(new HeapPlan(320L << 20).requests());
  private final MockHttpServletRequest request = new MockHttpServletRequest("POST", "/topics/orders/records");
  private final MockHttpServletResponse response = new MockHttpServletResponse();
  @TempDir
  private Path root;
  private SingleBroker broker;

  @BeforeEach
  void start() throws Exception {
    broker = new SingleBroker(root);
    broker.recreate(3);
    request.setContentType(BodyFormat.NDJSON);
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private void produce(byte[] body) throws Exception {
    FixedView view = new FixedView(1, 1, broker.image());
    try (HeldMemory memory = budget.open(MemoryUse.PRODUCE)) {
      request.setAttribute("io.ottla.memory", memory);
      request.setAttribute("io.ottla.context",
          new RequestContext(new Authentication(Caller.anonymous("127.0.0.1"), true, () -> true), "CLIENT",
              mock(ClientTransport.class), mock(RequestUsage.class)));
      request.setContent(body);
      new BodyProduceController(view, new StartedInterceptor(view, (_, _) -> {}), mock(RegistryFacade.class), DEFAULTS)
          .produce(broker.gateway(), SingleBroker.TOPIC, request, response);
      assertThat(memory.bytes()).isGreaterThan(body.length);
    }
  }

  @Test
  void twoMegabytesOfShortLinesFitBesideOtherRequestsWithAKeyAndGzip() throws Exception {
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(gzip)) {
      out.write(CHUNK.getBytes(UTF_8));
    }
    request.addHeader("Content-Encoding", "gzip");
    request.addHeader("Idempotency-Key", "k");
    budget.open(MemoryUse.PRODUCE).hold(budget.largestHolding() / 2);

    produce(gzip.toByteArray());

    assertThat(CHUNK.length()).isGreaterThan(2_000_000);
    assertThat(response.getStatus()).isEqualTo(200);
    assertThat(IntStream.range(0, 3).mapToLong(n -> broker.gateway().offsets(SingleBroker.TOPIC, n).end()).sum())
        .isEqualTo(LINES);
  }

  @Test
  void aChunkWhoseBatchesTakeAllMemoryStillWritesItsDeadLetter() throws Exception {
    UUID dead = new UUID(9, 9);
    broker.change(List.of(new MetadataRecord.TopicRecord(dead, "dead"), new MetadataRecord.PartitionRecord(dead, 0,
        PartitionState.created(List.of(1), List.of(1), List.of(new UUID(2, 1))))));
    broker.set("max.message.bytes", "100000000");
    request.setQueryString("dead_letter_topic=dead");
    request.setParameter("dead_letter_topic", "dead");
    request.addHeader("Record-Header-" + "n".repeat(100), "v");

    produce(("x\n" + CHUNK.substring(0, CHUNK.length() / 2)).getBytes(UTF_8));

    assertThat(response.getContentAsString()).startsWith("{\"written\":" + LINES / 2 + ",\"invalid\":1,");
  }

  @Test
  void aChunkThatCanNeverFitIsTooLargeInsteadOfBusy() {
    request.setContentType("text/plain");
    request.setQueryString("split=lines");
    request.setParameter("split", "lines");

    assertThatThrownBy(() -> produce("1\n".repeat(1_000_000).getBytes(UTF_8))).isInstanceOfSatisfying(
        OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.REQUEST_TOO_LARGE));
  }
}
