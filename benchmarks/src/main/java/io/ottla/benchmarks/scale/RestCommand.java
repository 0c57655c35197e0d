package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.Api;
import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.common.http.InternalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.springframework.http.MediaType;
import org.springframework.web.reactive.function.client.WebClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code rest} benchmark. It measures the CPU usage of an idle cluster and compares it with a lower bound: bare
 * HTTP exchanges at the rate of the Raft heartbeats of three controllers.
 */
@Command(name = "rest", mixinStandardHelpOptions = true,
    description = "Measure the CPU usage of idle nodes, and of the bare HTTP exchanges for their heartbeats.")
public final class RestCommand implements Callable<Integer> {
  private static final long HEARTBEAT_NANOS = 100_000_000;
  private static final int FOLLOWERS = 2;
  private static final int BODY_BYTES = 300;
  private static final int WARM_UP_EXCHANGES = 20_000;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "Files with the nodes' process ids.")
  private List<Path> pidFiles = List.of();

  @Option(names = "--settle", defaultValue = "120",
      description = "Seconds to wait for JIT compilation before measuring (default: ${DEFAULT-VALUE}).")
  private int settleSeconds;

  @Option(names = "--seconds", defaultValue = "30",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Override
  public Integer call() throws IOException {
    List<ProcessHandle> nodes = new ArrayList<>();
    for (Path file : pidFiles) {
      nodes.add(ProcessHandle.of(Long.parseLong(Files.readString(file).strip()))
          .orElseThrow(() -> new BenchmarkFailure("the process of " + file + " is not running")));
    }
    Api.pause(settleSeconds * 1_000L);
    double ofNodes = percent(nodes, () -> Api.pause(seconds * 1_000L));
    System.out.println("| nodes, % of one processor | their Raft heartbeats as bare exchanges, % |");
    System.out.println("|---|---|");
    System.out.printf(Locale.ROOT, "| %.1f | %.1f |%n", ofNodes, ofBareExchanges());
    return 0;
  }

  /** Measures the CPU usage of WebClient requests to Tomcat within this process, without JSON, signatures or Raft. */
  private double ofBareExchanges() {
    InternalServer server = InternalServer.start("127.0.0.1", 0); // Runs until the process exits.
    server.route("POST", "/echo",
        (request, response) -> request.getInputStream().transferTo(response.getOutputStream()));
    WebClient client = WebClient.create("http://127.0.0.1:" + server.port());
    Runnable exchange = () -> client.post().uri("/echo").contentType(MediaType.APPLICATION_JSON)
        .bodyValue(new byte[BODY_BYTES]).retrieve().bodyToMono(byte[].class).block();
    for (int i = 0; i < WARM_UP_EXCHANGES; i++) {
      exchange.run();
    }
    beat(exchange); // Let JIT compilation finish.
    return percent(List.of(ProcessHandle.current()), () -> beat(exchange));
  }

  private void beat(Runnable exchange) {
    long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    for (long dueNanos = System.nanoTime(); dueNanos < endNanos; dueNanos += HEARTBEAT_NANOS) {
      LockSupport.parkNanos(dueNanos - System.nanoTime());
      for (int follower = 0; follower < FOLLOWERS; follower++) {
        exchange.run();
      }
    }
  }

  private static double percent(List<ProcessHandle> processes, Runnable meanwhile) {
    long startNanos = System.nanoTime();
    long before = cpuNanos(processes);
    meanwhile.run();
    return 100.0 * (cpuNanos(processes) - before) / (System.nanoTime() - startNanos);
  }

  private static long cpuNanos(List<ProcessHandle> processes) {
    return processes.stream().mapToLong(process -> process.info().totalCpuDuration()
        .orElseThrow(() -> new BenchmarkFailure("process " + process.pid() + " does not report its CPU time"))
        .toNanos())
        .sum();
  }
}
