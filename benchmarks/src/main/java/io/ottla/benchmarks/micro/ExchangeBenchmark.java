package io.ottla.benchmarks.micro;

import io.ottla.common.config.NodeSettings;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.stream.StreamClient;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.stream.StreamServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;
import org.openjdk.jmh.annotations.Warmup;
import org.springframework.http.MediaType;
import reactor.netty.resources.LoopResources;

/**
 * Measures the throughput of requests between two nodes, as HTTP requests and as frames on a long-lived stream, with 8
 * concurrent clients and 300 bytes in each direction.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 3, time = 5)
@Measurement(iterations = 3, time = 5)
@Threads(8)
@Fork(1)
public class ExchangeBenchmark {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int KIND = 1;
  private static final int MAX_BYTES = 1 << 20;

  /** Whether the nodes authenticate each other with a shared secret. */
  @Param({"false", "true"})
  public boolean secret;

  private final byte[] body = new byte[300];
  private final LoopResources loops = PeerClient.loops("benchmark", 1);
  private @Nullable InternalServer server;
  private @Nullable PeerClient http;
  private @Nullable StreamLoop streams;
  private @Nullable StreamClient stream;

  /** Starts an echo server and the clients. */
  @Setup
  public void start() throws IOException {
    NodeCredentials credentials = secret ? credentials() : NodeCredentials.NONE;
    InternalServer server = InternalServer.start("127.0.0.1", 0, credentials);
    this.server = server;
    http = new PeerClient("benchmark", "127.0.0.1", server.port(), 8, loops, NodeFaults.OFF, credentials);
    streams = new StreamLoop(NodeFaults.OFF, credentials);
    stream = streams.to(new Endpoint(Endpoint.INTERNAL, "127.0.0.1", server.port()));
    server.route("POST", "/echo", (request, response) -> {
      byte[] sent = InternalExchange.body(request, MAX_BYTES);
      InternalExchange.reply(response, sent);
    });
    new StreamServer(MemoryBudget.unlimited(), streams)
        .route(KIND, MemoryUse.REPLICATION, MAX_BYTES, (call, sent, memory) -> call.respond(ByteBuffer.wrap(sent)))
        .addTo(server);
  }

  private static NodeCredentials credentials() throws IOException {
    Path file = Files.createTempFile("ottla", ".secret");
    Files.writeString(file, "only for a benchmark, and long enough");
    return NodeCredentials.of(NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "broker.secret.file", file.toString())));
  }

  @Benchmark
  public PeerResponse http() {
    return Objects.requireNonNull(http).post("/echo", MediaType.APPLICATION_OCTET_STREAM, body, TIMEOUT).join();
  }

  @Benchmark
  public PeerResponse stream() {
    return Objects.requireNonNull(stream).call(KIND, TIMEOUT, HeldMemory.unlimited(), ByteBuffer.wrap(body)).join();
  }

  @TearDown
  public void stop() {
    Objects.requireNonNull(http).close();
    loops.dispose();
    Objects.requireNonNull(streams).close();
    Objects.requireNonNull(server).close();
  }
}
