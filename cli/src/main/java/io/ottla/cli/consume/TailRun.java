package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.LineStream;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.Backoff;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Runs {@code tail} as a reconnect loop over the brokers. A reader thread prints the NDJSON stream of one broker at a
 * time, while the calling thread watches for a closed output pipe.
 */
final class TailRun {
  private static final int MISSED_KEEPALIVES = 3;
  private static final long SHORTEST_KEEPALIVE_MS = 1000;
  private static final long LONGEST_KEEPALIVE_MS = 5000;
  private static final Backoff BACKOFF = new Backoff(50, 1000);
  private final Console console;
  private final ClusterClient client;
  private final Call call;
  private final ReadFormat format;
  private final Duration silenceLimit;
  private final TailEvents events;
  private final RecordOutput output;
  private final String greeting;
  private volatile @Nullable CommandFailure failure;
  // The reader thread owns the following fields.
  /** Whether any broker has served the tail. */
  private boolean started;
  /** Whether an interruption has been reported, and no broker has served the tail since then. */
  private boolean interrupted;

  /**
   * @param path the path of the records, with the start position as its query
   * @param greeting a message to print as soon as the start position is fixed, or an empty string
   */
  TailRun(Console console, ClusterClient client, String path, @Nullable String filter, ReadFormat format,
      TailEvents events, RecordOutput output, String greeting) {
    long keepaliveMs = Math.clamp(client.timeout().toMillis() / MISSED_KEEPALIVES, SHORTEST_KEEPALIVE_MS,
        LONGEST_KEEPALIVE_MS);
    this.console = console;
    this.client = client;
    this.call = Call.get(path + "&format=" + format.label() + "&control=true&keepalive=" + keepaliveMs
        + (filter == null ? "" : "&filter=" + ClusterClient.segment(filter)), EventLines.NDJSON);
    this.format = format;
    this.silenceLimit = Duration.ofMillis(MISSED_KEEPALIVES * keepaliveMs);
    this.events = events;
    this.output = output;
    this.greeting = greeting;
  }

  /** Prints records until the limit is reached, the output is closed, or an error occurs that a retry cannot fix. */
  int run() throws InterruptedException {
    CountDownLatch done = new CountDownLatch(1);
    Thread reader = Thread.ofPlatform().daemon().name("tail").start(() -> {
      try {
        follow();
      } catch (InterruptedException e) {
        // The output has been closed.
      } catch (CommandFailure e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        failure = new CommandFailure(ExitCode.FAILED, "cannot continue the tail: " + e);
      } finally {
        done.countDown();
      }
    });
    try {
      output.await(done, () -> true);
    } finally {
      reader.interrupt();
    }
    CommandFailure failed = failure;
    if (failed != null)
      throw failed;
    return ExitCode.OK;
  }

  private void follow() throws InterruptedException {
    client.refreshBrokers();
    long pauseMs = BACKOFF.firstMs();
    for (URI server = client.servers().getFirst();; server = after(server)) {
      Call request = events.lastId().isEmpty() ? call : call.with("Last-Event-ID", events.lastId());
      long openedNs = System.nanoTime();
      try (LineStream stream = client.open(server, request, silenceLimit)) {
        if (stream.status() != 200)
          throw EventLines.retriable(stream.toReply());
        print(stream);
      } catch (IOException e) {
        if (!interrupted)
          console.printErr("the tail at " + server + " failed: " + e.getMessage() + "; reconnecting");
        interrupted = true;
      }
      if (output.isOver())
        return;
      if (System.nanoTime() - openedNs > TimeUnit.MILLISECONDS.toNanos(BACKOFF.maxMs()))
        pauseMs = BACKOFF.firstMs();
      Thread.sleep(pauseMs);
      pauseMs = BACKOFF.nextMs(pauseMs);
    }
  }

  private URI after(URI server) {
    List<URI> servers = client.servers().stream().distinct().toList();
    return servers.get((servers.indexOf(server) + 1) % servers.size());
  }

  /** Prints a stream until the run is over or the broker ends the stream, as it does when it shuts down. */
  private void print(LineStream stream) throws IOException, InterruptedException {
    for (List<byte[]> lines = stream.nextLines(); lines != null; lines = stream.nextLines()) {
      try {
        for (int i = 0; i < lines.size() && !output.isOver(); i++) {
          if (lines.get(i).length > 0)
            accept(stream, lines.get(i));
        }
      } finally {
        output.flush();
      }
      if (output.isOver())
        return;
      client.refreshBrokers();
    }
  }

  private void accept(LineStream stream, byte[] line) throws IOException {
    JsonNode event = EventLines.parse(stream, line, format);
    if (interrupted)
      console.printErr("continuing at " + stream.server());
    if (!started && !greeting.isEmpty())
      console.printErr(greeting);
    interrupted = false;
    started = true;
    events.accept(event);
  }
}
