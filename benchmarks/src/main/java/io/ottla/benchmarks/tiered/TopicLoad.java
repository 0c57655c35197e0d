package io.ottla.benchmarks.tiered;

import io.ottla.benchmarks.BenchmarkFailure;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.formats.security.NodeSecrets;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Produces to and reads from a topic with one partition over HTTP. */
final class TopicLoad {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String BATCHES = "application/vnd.kafka.records.v1+octet-stream";
  private static final int PRODUCERS = 8;
  private static final int RECORDS_PER_REQUEST = 100;
  private static final int READ_BYTES = 4 << 20;

  private final HttpTransport transport = new HttpTransport(() -> NodeSecrets.NONE);
  private final String records;

  TopicLoad(String broker, String topic) {
    records = broker + "/topics/" + topic + "/partitions/0/records";
  }

  /** Produces with acks=all until the condition holds for the number of records, and returns that number. */
  long produce(int recordBytes, LongPredicate done) {
    byte[] body = Collections.nCopies(RECORDS_PER_REQUEST, '"' + "x".repeat(recordBytes - 2) + '"').toString()
        .getBytes(StandardCharsets.UTF_8);
    AtomicLong produced = new AtomicLong();
    IntStream.range(0, PRODUCERS).mapToObj(_ -> CompletableFuture.runAsync(() -> {
      do {
        send(records, new Call("POST", "", "*/*", "application/json", body));
      } while (!done.test(produced.addAndGet(RECORDS_PER_REQUEST)));
    }, Thread::startVirtualThread)).toList().forEach(CompletableFuture::join);
    return produced.get();
  }

  /** Reads whole batches from offset 0 to the end offset with one request at a time, and returns their size. */
  long read(long endOffset) {
    long bytes = 0;
    for (long offset = 0; offset < endOffset;) {
      Reply page = send(records + "?offset=" + offset + "&max_bytes=" + READ_BYTES, Call.get("", BATCHES));
      bytes += page.body().length;
      offset = page.headers().firstValueAsLong("Next-Offset").orElseThrow();
    }
    return bytes;
  }

  private Reply send(String url, Call call) {
    try {
      Result result = transport.exchange(URI.create(url), call, TIMEOUT);
      if (result instanceof Result.Responded(Reply reply) && reply.ok()) {
        return reply;
      }
      throw new BenchmarkFailure(
          url + ": " + (result instanceof Result.Responded(Reply reply) ? reply.text() : result));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchmarkFailure("interrupted", e);
    }
  }
}
