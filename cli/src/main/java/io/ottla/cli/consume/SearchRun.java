package io.ottla.cli.consume;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.LineStream;
import io.ottla.cli.client.ServerUnreachable;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Runs {@code search}. Each request continues at the last cursor, and at the next broker after a failure. */
final class SearchRun {
  private static final int MAX_HITS = 10_000;
  private static final long RETRY_PAUSE_MS = 300;

  private final Console console;
  private final ClusterClient client;
  private final String path;
  private final ReadFormat format;
  private final long max;
  private final RecordOutput output;
  /** The range of each partition's printed offsets. A broker sends the hits after the last cursor again. */
  private final Map<Integer, LongSummaryStatistics> printed = new HashMap<>();
  private String cursor = "";
  private long hits;
  private int failuresInARow;
  private long advancedNs = System.nanoTime();

  /** @param max the maximum number of matches; negative for no limit */
  SearchRun(Console console, ClusterClient client, String path, ReadFormat format, long max, boolean values,
      boolean textKeys) {
    this.console = console;
    this.client = client;
    this.path = path;
    this.format = format;
    this.max = max < 0 ? Long.MAX_VALUE : max;
    this.output = new RecordOutput(console, max, values, _ -> textKeys);
  }

  int run() throws InterruptedException {
    client.refreshBrokers();
    for (int failures = 0;;) {
      List<URI> servers = client.servers();
      try {
        JsonNode done = request(servers.get(failures % servers.size()));
        if (done == null)
          return ExitCode.OK;
        boolean stalled = done.path("scanned").asLong() == 0 && !done.path("unavailable").isEmpty();
        if (done.path("complete").asBoolean() || output.isOver() || stalled)
          return summarize(done);
      } catch (IOException e) {
        failures++;
        if (++failuresInARow > servers.size() && System.nanoTime() - advancedNs > client.timeout().toNanos())
          throw new ServerUnreachable("the search is incomplete: " + e.getMessage(), "run it again");
        Thread.sleep(RETRY_PAUSE_MS);
      }
    }
  }

  /** Prints the hits of one request. Returns its last event, or null if the output has been closed. */
  private @Nullable JsonNode request(URI server) throws IOException, InterruptedException {
    Call call = Call.get(path + "&format=" + format.label() + "&max_hits=" + Math.clamp(max - hits, 1, MAX_HITS)
        + (cursor.isEmpty() ? "" : "&cursor=" + cursor), EventLines.NDJSON);
    try (LineStream stream = client.open(server, call, client.timeout())) {
      if (stream.status() != 200)
        throw EventLines.retriable(stream.toReply());
      for (List<byte[]> lines = stream.nextLines(); lines != null; lines = stream.nextLines()) {
        for (byte[] line : lines) {
          JsonNode event = line.length == 0 ? Json.object() : EventLines.parse(stream, line, format);
          accept(event);
          if (event.path("event").asString().equals("done"))
            return event;
        }
        if (!output.flush() || console.readerGone())
          return null;
      }
      throw new IOException("the broker closed the connection");
    }
  }

  private void accept(JsonNode event) {
    if (event.path("event").asString().equals("hit")) {
      print(FetchedRecord.of(event));
    } else if (!event.path("cursor").asString(cursor).equals(cursor)) {
      cursor = event.path("cursor").asString();
      advancedNs = System.nanoTime();
      failuresInARow = 0;
    }
  }

  private void print(FetchedRecord hit) {
    LongSummaryStatistics range = printed.computeIfAbsent(hit.partition(), _ -> new LongSummaryStatistics());
    if ((hit.offset() < range.getMin() || hit.offset() > range.getMax()) && output.print(hit)) {
      range.accept(hit.offset());
      hits++;
    }
  }

  private int summarize(JsonNode done) {
    String matches = hits + (hits == 1 ? " match" : " matches");
    if (!done.path("unavailable").isEmpty()) {
      throw new CommandFailure(ExitCode.PARTLY_DONE,
          matches + ", but the partitions " + done.path("unavailable") + " could not be read",
          "`ottla topics describe` shows their leaders");
    }
    console.printErr(done.path("complete").asBoolean() ? matches
        : "stopped after " + matches + "; --max sets another limit");
    return ExitCode.OK;
  }
}
